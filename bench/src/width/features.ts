import type { Feature } from './feature.ts';
import { objectFeatures } from './object-features.ts';
import { recordFeatures } from './record-features.ts';

export const features: readonly Feature[] = [...recordFeatures, ...objectFeatures];
