// The rules of ESLint. It runs in the root of the repository, to which the patterns are relative.

import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: { eqeqeq: 'error', 'no-eval': 'error', 'no-var': 'error', 'prefer-const': 'error' },
  },
  { files: ['scenarios/tool/page/browser/**'], languageOptions: { globals: globals.node } },
];
