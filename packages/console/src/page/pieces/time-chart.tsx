/** Figures over time, drawn by uPlot in the colors of the page, under a title that says what they are now. */
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

interface TimeChartProps {
  readonly title: string;
  /** Milliseconds since 1970, ascending. */
  readonly times: readonly number[];
  /** By their names: `written`. */
  readonly lines: Readonly<Record<string, readonly number[]>>;
  readonly format: (value: number) => string;
  /** What may lie between two values on the axis, where it is not a power of ten. */
  readonly steps?: readonly number[] | undefined;
}

/** Of the first line, the second one, ... */
const colors = ['--accent', '--quiet'];

const height = 120;
/** What may lie between two times on the axis, in seconds. */
const minutes = [60, 120, 300, 600];

export function TimeChart({ title, times, lines, format, steps }: TimeChartProps): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(undefined);
  const data: uPlot.AlignedData = [times.map((time) => time / 1000), ...Object.values(lines).map((line) => [...line])];
  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const made = new uPlot(optionsFor(element, { count: data.length - 1, format, steps }), data, element);
    chart.current = made;
    const observer = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => chart.current?.setData(data), [times.at(-1), times.length]);
  const now = Object.entries(lines).map(([name, values]) => ({ name, text: format(values.at(-1) ?? 0) }));
  const words = now.map(({ name, text }) => `${text} ${name}`).join(', ');
  return (
    <div>
      <h2>
        {title}
        {now.map(({ name, text }, i) => (
          <span key={name} class="quiet line">
            {now.length > 1 && <i style={{ background: `var(${colors[i]})` }} />}
            {text} {name}
          </span>
        ))}
      </h2>
      <div ref={place} class="chart" role="img" aria-label={`${title}: ${words}`} />
    </div>
  );
}

function optionsFor(
  element: HTMLElement,
  { count, format, steps }: Pick<TimeChartProps, 'format' | 'steps'> & { readonly count: number },
): uPlot.Options {
  // Asked for at each drawing, so that another theme counts.
  const color = (name: string) => () => resolved(element, name);
  const axis = { stroke: color('--quiet'), font: '12px system-ui, sans-serif', ticks: { show: false } };
  return {
    width: element.clientWidth,
    height,
    // On the right there is room for half a time.
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 6 } },
    scales: { y: { range: (_, __, most) => [0, Math.max(1, most * 1.1)] } },
    axes: [
      { ...axis, grid: { show: false }, size: 24, incrs: minutes, values: (_, ticks) => ticks.map(clockText) },
      {
        ...axis,
        grid: { stroke: color('--line'), width: 1 },
        size: 64,
        space: 32,
        ...(steps && { incrs: [...steps] }),
        // Between 0 and 1 B there is nothing to tell.
        values: (_, ticks) => ticks.map(format).map((text, i, all) => (text === all[i - 1] ? '' : text)),
      },
    ],
    series: [
      {},
      ...colors.slice(0, count).map((name) => ({ stroke: color(name), width: 1.5, points: { show: false } })),
    ],
  };
}

function clockText(seconds: number): string {
  return new Date(seconds * 1000).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });
}

/** Canvas knows nothing of light-dark(): the browser works it out for a property that has a color. */
function resolved(element: HTMLElement, name: string): string {
  element.style.outlineColor = `var(${name})`;
  return getComputedStyle(element).outlineColor;
}
