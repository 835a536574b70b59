/** Files that protoc accepts and that together use the whole language. Each comes after its imports. */
import { StepBudget } from '../../format.ts';
import { type ParsedProtobuf, protobufFormat } from '../protobuf-format.ts';

export const corpus: Record<string, string> = {
  'base.proto': `syntax = "proto3"; package base; message Id { string value = 1; } enum Level { LOW = 0; HIGH = 1; }`,
  'facade.proto': `syntax = 'proto3'; import public "base.proto"; import weak "google/protobuf/empty.proto";`,
  'orders.proto': `
    // A comment
    syntax = "proto3";
    package shop.orders;
    import "google/protobuf/timestamp.proto";
    import "facade.proto";
    import "google/type/money.proto";
    import "confluent/meta.proto";
    option java_package = "com." "shop"; option optimize_for = CODE_SIZE; ;
    /* Another
       comment */
    message Order {
      option (confluent.message_meta).doc = "An order";
      option (confluent.message_meta).tags = "core";
      enum State { option allow_alias = true; NEW = 0; PAID = 2; SETTLED = 2 [deprecated = true]; LOST = -1; }
      reserved 20 to 29, 30, 1000 to max; reserved "old", "older";
      base.Id id = 0x1 [json_name = "ID"];
      oneof payment { string card = 9; .google.type.Money cash = 010; }
      optional string note = 3 [(confluent.field_meta) = {
        tags: ["PII", 'text'] doc: ""
        params: [{ key: "b", value: "2" }, { key: "a"; value: "" }]
      }];
      optional int32 _count = 4;
      int32 X_count = 12;
      map<string, Line> lines_by_sku = 6;
      map<sint64, base.Level> levels = 5 [deprecated = true];
      repeated fixed32 codes = 7 [packed = false];
      google.protobuf.Timestamp at = 2 [json_name = "at"];
    }
    message Line { Order parent = 1; orders.Order.State state = 2; message Part {} }
    service Orders {
      option deprecated = true;
      rpc Watch (stream Order) returns (stream Line.Part) { option idempotency_level = NO_SIDE_EFFECTS; }
      rpc Get (base.Id) returns (Order);
    }`,
  'legacy.proto': String.raw`
    package legacy;
    message Defaults {
      required int64 min = 1 [default = -9223372036854775808];
      optional uint64 max = 2 [default = 0xFFFFFFFFFFFFFFFF];
      optional sfixed64 odd = 3 [default = 9007199254740993];
      optional float ratio = 4 [default = .1];
      optional double low = 5 [default = -inf];
      optional double none = 6 [default = nan];
      optional double large = 7 [default = 1.5E300];
      optional string text = 8 [default = "é\u00e9\U0001F600\ud83d\ude00\303\251\x41\n\"\\'\0"];
      optional bytes data = 9 [default = "\000\377a"];
      optional bool flag = 10 [default = true];
      optional Kind kind = 11 [default = inf];
      optional string empty = 12 [default = ""];
      enum Kind { B = 5; inf = 1; A = -2147483648; reserved 6 to 8, 9, -5 to -3, 100 to max; reserved "C"; }
    }
    message Groups {
      message First {}
      repeated group Result = 3 { required string url = 1; optional group Inner = 2 {} }
      message Second {}
      oneof choice { int32 number = 4; group Picked = 2 [deprecated = true] { optional Second second = 1; } }
      extend Groups { optional group Extra = 101 {} optional int32 plain = 102 [default = 7]; }
      optional group Last = 1 {}
      message Third {}
      extensions 100 to 199, 500 to max;
    }
    extend Groups { repeated sint32 samples = 100 [packed = true]; optional group Top = 103 {} }
    message After {}`,
  'options.proto': `
    syntax = "proto2"; package opt;
    import "google/protobuf/descriptor.proto"; import "google/protobuf/any.proto";
    enum Mode { OFF = 0; ON = 1; }
    message Rule {
      optional sint64 min = 1; optional double ratio = 2; repeated Mode modes = 3 [packed = true];
      optional Rule next = 4; optional group Limit = 5 { optional fixed64 bytes = 1; } optional bytes raw = 6;
      map<int32, string> names = 7; optional google.protobuf.Any any = 8; optional bool on = 9;
      extensions 100 to 110 [(note) = "ranges"];
    }
    extend Rule { optional float weight = 100; }
    extend google.protobuf.FileOptions { optional uint64 big = 50000; repeated int32 ids = 50001; }
    extend google.protobuf.MessageOptions { optional Rule rule = 50000; }
    extend google.protobuf.FieldOptions { repeated Rule rules = 50000; optional Mode mode = 50001; }
    extend google.protobuf.OneofOptions { optional bool required = 50000; }
    extend google.protobuf.EnumValueOptions { optional string label = 50000; }
    extend google.protobuf.ExtensionRangeOptions { optional string note = 50000; }`,
  'annotated.proto': String.raw`
    syntax = "proto3"; package app.opt; import "options.proto";
    option (.opt.ids) = 2; option (.opt.big) = 18446744073709551615; option (.opt.ids) = -1;
    message Annotated {
      option (.opt.rule).next.min = -9007199254740993;
      option (.opt.rule).(.opt.weight) = 0.3;
      oneof choice {
        option (.opt.required) = true;
        int32 a = 1 [(.opt.mode) = ON, (.opt.rules) = { modes: [ON, 0] ratio: -1e-3 on: t }, (.opt.rules) = {}];
        int32 b = 2 [(.opt.rules) = { next < raw: "\xff" "a" > Limit { bytes: 1 } [opt.weight]: 1.5 modes: [] }];
        int32 c = 3 [(.opt.rules) = { names { key: 2 } any { [type.googleapis.com/opt.Rule] { min: 1 } } }];
      }
    }
    enum Color { RED = 0 [(.opt.label) = "red"]; }`,
  'names.proto': `
    syntax = "proto3"; package names;
    message __proto__ { __proto__ constructor = 1; string __proto__ = 2; }
    message map { map map = 1; repeated message message = 2; map<bool, map> option = 3; }
    message message { int32 Scope = 1; Scope scope = 2 [json_name = "s"]; }
    message Scope { message Scope { Scope inner = 1; .names.Scope outer = 2; } }`,
  'edition2023.proto': `
    edition = "2023"; package e23;
    option features.field_presence = IMPLICIT;
    message Item {
      reserved gone;
      int32 id = 1 [features.field_presence = LEGACY_REQUIRED];
      Item child = 2 [features.message_encoding = DELIMITED];
      string name = 3 [default = "x", features = { field_presence: EXPLICIT }];
      map<string, string> raw = 4 [features.utf8_validation = NONE];
    }
    enum Closed { option features.enum_type = CLOSED; ONE = 1; }`,
  'edition2024.proto': `
    edition = "2024"; package e24; import option "options.proto";
    option (opt.big) = 1;
    local message Hidden { export enum Kind { KIND_UNKNOWN = 0; } }`,
};

export function parse(text: string, files: Record<string, string> = corpus): ParsedProtobuf {
  const references = Object.entries(files).map(([name, text]) => ({ name, text }));
  return protobufFormat.parse({ text, references }, new StepBudget());
}
