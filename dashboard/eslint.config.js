import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import { defineConfig, globalIgnores } from "eslint/config";
import { readdirSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import ts from "typescript-eslint";

const SRC = join(import.meta.dirname, "src");
const SHARED = ["api", "ui", "testing"];

/** Every folder in src is a feature, except the shared ones and the shell. */
const features = readdirSync(SRC, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && ![...SHARED, "shell"].includes(entry.name))
  .map(({ name }) => name);

function folderOf(path) {
  return relative(SRC, path).split(sep)[0];
}

/**
 * Forbids imports between features, and from shared code to a feature or the shell. Paths are
 * resolved, so the rule works at any depth and tells configs/tree.ts from the tree feature.
 */
const boundaries = {
  create(context) {
    const from = folderOf(context.filename);
    const forbidden = SHARED.includes(from) ? [...features, "shell"] : features;
    const check = ({ source }) => {
      if (typeof source?.value !== "string" || !source.value.startsWith(".")) return;
      const to = folderOf(resolve(dirname(context.filename), source.value));
      if (to !== from && forbidden.includes(to)) {
        const message = `${from} must not import ${to}. Move shared code to src/api or src/ui.`;
        context.report({ node: source, message });
      }
    };
    return {
      "ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration": check,
    };
  },
};

/**
 * Forbids import cycles, including those of `import type`, which the no-cycle rule of
 * eslint-plugin-import skips. A lazy `import()` is not followed.
 */
const noCycles = {
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices;
    const checker = program.getTypeChecker();
    const start = esTreeNodeToTSNodeMap.get(context.sourceCode.ast);
    const visited = new Set();
    /** Returns the files through which an import leads back to the linted file, if it does. */
    const pathBack = ({ moduleSpecifier }) => {
      if (!moduleSpecifier?.text.startsWith(".")) return undefined;
      const file = checker.getSymbolAtLocation(moduleSpecifier)?.valueDeclaration;
      if (file === start) return [file];
      if (!file?.statements || visited.has(file)) return undefined;
      visited.add(file);
      const rest = file.statements.map(pathBack).find(Boolean);
      return rest && [file, ...rest];
    };
    const check = (node) => {
      const files = pathBack(esTreeNodeToTSNodeMap.get(node));
      if (files === undefined) return;
      const names = [start, ...files].map(({ fileName }) => relative(SRC, fileName));
      context.report({ node, message: `Import cycle: ${names.join(" -> ")}` });
    };
    return { "ImportDeclaration, ExportNamedDeclaration, ExportAllDeclaration": check };
  },
};

export default defineConfig(
  globalIgnores(["dist", "build", "src/api/schema.d.ts"]),
  js.configs.recommended,
  ts.configs.strictTypeChecked,
  hooks.configs.flat["recommended-latest"],
  { languageOptions: { parserOptions: { projectService: true } } },
  {
    rules: {
      "@typescript-eslint/restrict-template-expressions": ["error", { allowNumber: true }],
      "@typescript-eslint/no-confusing-void-expression": ["error", { ignoreArrowShorthand: true }],
    },
  },
  { plugins: { muster: { rules: { boundaries, "no-cycles": noCycles } } } },
  { files: ["**/*.{ts,tsx}"], rules: { "muster/no-cycles": "error" } },
  {
    files: [...SHARED, ...features].map((folder) => `src/${folder}/**`),
    rules: { "muster/boundaries": "error" },
  },
  {
    files: features.map((feature) => `src/${feature}/**`),
    rules: { "no-restricted-globals": ["error", { name: "fetch", message: "Use src/api." }] },
  },
  { files: ["*.js"], extends: [ts.configs.disableTypeChecked] },
);
