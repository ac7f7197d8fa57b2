# .gitlab-ci.yml: a sharded campaign with one report, which merge requests show. A scheduled
# pipeline runs new seeds each night, and publishes a page of trends.
default:
  image: node:26
  before_script:
    - npm ci

fuzz:
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE != "schedule"
  parallel: 4
  script:
    # A violation fails the report job below, which merges the shards.
    - npx --no raft-sim fuzz --seeds from:$CI_COMMIT_SHA --time 3m --shard auto || true
  artifacts:
    paths: [results]

report:
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE != "schedule"
  script:
    - npx --no raft-sim merge results --reporter console --reporter junit=report.xml
  artifacts:
    when: always
    paths: [results]
    reports:
      junit: report.xml

nightly:
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  resource_group: raft-sim-campaigns
  script:
    - npx --no raft-sim fuzz --since campaigns --time 45m
  cache:
    key: raft-sim-campaigns
    when: always
    paths: [campaigns]
  artifacts:
    when: always
    paths: [campaigns]

pages:
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  script:
    - npx --no raft-sim trends campaigns --html public/index.html
  artifacts:
    paths: [public]
