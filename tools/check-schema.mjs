// Writes schemas/check.schema.json from the type of `bench check --json`. It asks the compiler for resolved types, because
// ts-json-schema-generator reads the syntax, and cannot follow ids that are derived from tables.
import { writeFileSync } from 'node:fs';
import { format, resolveConfig } from 'prettier';
import ts from 'typescript';

const [source, file] = ['src/checks/evidence/document.ts', 'schemas/check.schema.json'];
/** A longer list holds ids, to which later versions add. They may add fields too, so objects are open. */
const enumLengthMax = 6;

const program = ts.createProgram([source], { strict: true, module: ts.ModuleKind.NodeNext, types: [] });
const checker = program.getTypeChecker();
const { TypeFlags: flags } = ts;
const primitives = { string: flags.StringLike, number: flags.NumberLike, boolean: flags.BooleanLike, null: flags.Null };
const $defs = {};

function schemaOf(type) {
  const members = (type.isUnion() ? type.types : [type]).filter((each) => !(each.flags & flags.Undefined));
  if (members.length <= enumLengthMax && members.every((each) => each.isStringLiteral()))
    return { enum: members.map(({ value }) => value).sort() };
  const anyOf = [...new Map(members.map(memberSchema).map((each) => [JSON.stringify(each), each])).values()];
  return anyOf.length === 1 ? anyOf[0] : { anyOf };
}

function memberSchema(type) {
  const primitive = Object.keys(primitives).find((name) => type.flags & primitives[name]);
  if (primitive) return { type: primitive };
  if (checker.isArrayLikeType(type)) return { type: 'array', items: schemaOf(type.getNumberIndexType()) };
  if (!type.isClassOrInterface()) return objectSchema(type);
  $defs[type.symbol.name] ??= objectSchema(type);
  return { $ref: `#/$defs/${type.symbol.name}` };
}

function objectSchema(type) {
  // `local` is raw evidence, and would be most of the schema.
  const fields = type.getProperties().filter(({ name }) => name !== 'local');
  return {
    type: 'object',
    properties: Object.fromEntries(fields.map((field) => [field.name, schemaOf(checker.getTypeOfSymbol(field))])),
    required: fields.filter((field) => !(field.flags & ts.SymbolFlags.Optional)).map(({ name }) => name),
  };
}

const root = program.getSourceFile(source).statements.find(({ name }) => name?.text === 'CheckDocument');
const schema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'bench check --json',
  ...schemaOf(checker.getTypeAtLocation(root)),
  $defs,
};
writeFileSync(file, await format(JSON.stringify(schema), { ...(await resolveConfig(file)), parser: 'json' }));
