module raftsim

go 1.16
