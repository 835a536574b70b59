CREATE TABLE orders (id text PRIMARY KEY, item text NOT NULL);
CREATE TABLE outbox (
  id bigserial PRIMARY KEY,
  value jsonb NOT NULL,
  headers jsonb NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE inbox (event_id text PRIMARY KEY);
CREATE TABLE prices (item text PRIMARY KEY, cents integer NOT NULL);
CREATE TABLE invoices (order_id text NOT NULL, cents integer NOT NULL);
