/** Draws measurements as an SVG bar chart. The colors are legible on both light and dark backgrounds. */
import { isHigherBetter, summarize, type Measurement } from '../support/measurement.ts';
import { cellsOf } from './format.ts';

const colors = { text: '#757d87', tidelog: '#2f81f7', baseline: '#d1801f' };
const width = 860;
const rowHeight = 70;
const barsX = 140;
const maxBarWidth = 580;

/** Draws one pair of bars per measurement. Each pair has its own scale, which starts at zero. */
export function chartOf(measurements: readonly Measurement[]): string {
  const height = measurements.length * rowHeight;
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`;
  const font = `font-family="system-ui, sans-serif" font-size="13" fill="${colors.text}"`;
  const rows = measurements.flatMap((measurement, i) => rowOf(measurement, i * rowHeight));
  return [`<svg xmlns="http://www.w3.org/2000/svg" ${size} ${font}>`, ...rows, '</svg>', ''].join('\n');
}

function rowOf(measurement: Measurement, top: number): string[] {
  const { value, baselineValue = 0 } = summarize(measurement);
  const cells = cellsOf(measurement);
  const bar = (y: number, name: string, amount: number, label: string, color: string): string[] => {
    const length = Math.max(1, Math.round((maxBarWidth * amount) / Math.max(value, baselineValue)));
    return [
      `<text x="${barsX - 8}" y="${y + 12}" text-anchor="end">${escaped(name)}</text>`,
      `<rect x="${barsX}" y="${y}" width="${length}" height="15" rx="2" fill="${color}"/>`,
      `<text x="${barsX + length + 6}" y="${y + 12}">${escaped(label)}</text>`,
    ];
  };
  const title = `<tspan font-weight="600">${escaped(cells.name)}</tspan>`;
  return [
    `<text y="${top + 14}">${title} (${isHigherBetter(measurement.unit) ? 'higher' : 'lower'} is better)</text>`,
    ...bar(top + 22, 'Tidelog', value, cells.value, colors.tidelog),
    ...bar(top + 40, cells.baselineName, baselineValue, cells.baselineValue, colors.baseline),
  ];
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
