/** A row of buttons of which one is pressed. */

interface Props<K extends string> {
  readonly label: string;
  readonly titles: Readonly<Record<K, string>>;
  readonly value: NoInfer<K> | null;
  readonly onChange: (value: NoInfer<K>) => void;
}

export function Switch<K extends string>({ label, titles, value, onChange }: Props<K>) {
  return (
    <div class="switch" role="group" aria-label={label}>
      {(Object.keys(titles) as K[]).map((key) => (
        <button
          key={key}
          type="button"
          class="button"
          aria-pressed={key === value}
          onClick={() => onChange(key)}
        >
          {titles[key]}
        </button>
      ))}
    </div>
  );
}
