import { z } from 'zod';

export const orderSchema = z.object({ id: z.string().max(100), item: z.string().max(100) });
export type Order = z.infer<typeof orderSchema>;
