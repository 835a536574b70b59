/** A time series chart, drawn by uPlot in the page's theme. The title shows the latest values. */
import { zoneText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

interface TimeChartProps {
  readonly title: string;
  /** The sample times in milliseconds since the epoch, in ascending order. */
  readonly times: readonly number[];
  /** The values of each series, by series name. */
  readonly lines: Readonly<Record<string, readonly number[]>>;
  readonly format: (value: number) => string;
  /** True if the latest values may omit some partitions. The title then shows a zero as unknown. */
  readonly isPartial?: boolean;
  /** Omits the latest values from the title, for a page that shows newer ones. */
  readonly hidesLatest?: boolean;
  /**
   * The allowed distances between y-axis ticks, for example round durations. By default, uPlot picks round
   * base-10 numbers.
   */
  readonly steps?: readonly number[] | undefined;
}

/** The color of each series, in order. */
const colors = ['--accent', '--quiet'];

const height = 120;
/** The title shows the time of the latest values if they are older than this. */
const outdatedMs = 45_000;
/** The allowed increments of the time axis, in seconds. */
const minutes = [60, 120, 300, 600];

export function TimeChart({ title, times, lines, format, steps, isPartial, hidesLatest }: TimeChartProps): JSX.Element {
  const container = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(undefined);
  const data: uPlot.AlignedData = [times.map((time) => time / 1000), ...Object.values(lines).map((line) => [...line])];
  useEffect(() => {
    const element = container.current;
    if (element === null) return undefined;
    const plot = new uPlot(optionsFor(element, { count: data.length - 1, format, steps }), data, element);
    chart.current = plot;
    const observer = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    // A canvas keeps its colors when the theme button or the operating system changes the theme.
    const redraw = (): void => plot.redraw(false);
    const chosenTheme = new MutationObserver(redraw);
    chosenTheme.observe(document.documentElement, { attributeFilter: ['style'] });
    const systemTheme = matchMedia('(prefers-color-scheme: dark)');
    systemTheme.addEventListener('change', redraw);
    return () => {
      observer.disconnect();
      chosenTheme.disconnect();
      systemTheme.removeEventListener('change', redraw);
      plot.destroy();
    };
  }, []);
  useEffect(() => chart.current?.setData(data), [times.at(-1), times.length]);
  const now = Object.entries(hidesLatest === true ? {} : lines).map(([name, values]) => {
    const latest = values.at(-1) ?? 0;
    return { name, text: isPartial === true && latest === 0 ? 'unknown' : format(latest) };
  });
  const sampledAt = times.at(-1) ?? 0;
  const summary = now.map(({ name, text }) => `${text} ${name}`).join(', ');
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
        {Date.now() - sampledAt > outdatedMs && <span class="quiet line">at {tickText(sampledAt / 1000)}</span>}
        <span class="quiet line">{zoneText(new Date(sampledAt))}</span>
      </h2>
      <div ref={container} class="chart" role="img" aria-label={summary === '' ? title : `${title}: ${summary}`} />
    </div>
  );
}

function optionsFor(
  element: HTMLElement,
  { count, format, steps }: Pick<TimeChartProps, 'format' | 'steps'> & { readonly count: number },
): uPlot.Options {
  // Resolve colors on every redraw, so that theme changes take effect.
  const color = (name: string) => () => resolved(element, name);
  const axis = { stroke: color('--quiet'), font: '12px system-ui, sans-serif', ticks: { show: false } };
  return {
    width: element.clientWidth,
    height,
    // The right padding leaves space for half of the last time label.
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 6 } },
    scales: { y: { range: (_, __, most) => [0, Math.max(1, most * 1.1)] } },
    axes: [
      { ...axis, grid: { show: false }, size: 24, incrs: minutes, values: (_, ticks) => ticks.map(tickText) },
      {
        ...axis,
        grid: { stroke: color('--line'), width: 1 },
        size: 64,
        space: 32,
        ...(steps && { incrs: [...steps] }),
        // Hide a label that repeats the previous label. For example, fractional ticks between 0 B and 1 B round to the
        // same text.
        values: (_, ticks) => ticks.map(format).map((text, i, all) => (text === all[i - 1] ? '' : text)),
      },
    ],
    series: [
      {},
      ...colors.slice(0, count).map((name) => ({ stroke: color(name), width: 1.5, points: { show: false } })),
    ],
  };
}

function tickText(seconds: number): string {
  return new Date(seconds * 1000).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });
}

/**
 * Returns the computed value of a CSS color variable. A canvas does not understand light-dark(), so the browser must
 * first resolve the color on a DOM element.
 */
function resolved(element: HTMLElement, name: string): string {
  element.style.outlineColor = `var(${name})`;
  return getComputedStyle(element).outlineColor;
}
