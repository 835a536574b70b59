/** The oxlint rules for "one statement does one thing" that oxlint does not have itself. */

const withoutCast = (node) => (node?.type === 'TSAsExpression' ? withoutCast(node.expression) : node);

const noParallelAssignment = {
  create(context) {
    const sortedTexts = ({ elements }) =>
      elements
        .map((element) => element && context.sourceCode.getText(withoutCast(element)))
        .sort((a, b) => String(a).localeCompare(b));
    const check = (target, value) => {
      if (target.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return;
      // With a spread, the statement takes a list apart.
      if (value.elements.some((element) => element?.type === 'SpreadElement')) return;
      const isSwap = sortedTexts(target).join() === sortedTexts(value).join();
      if (!isSwap) context.report({ node: target, message: 'Assign each value in its own statement.' });
    };
    return {
      VariableDeclarator: ({ id, init }) => check(id, withoutCast(init)),
      AssignmentExpression: ({ left, right }) => check(left, withoutCast(right)),
    };
  },
};

const noEmptyLoop = {
  create(context) {
    const check = (node) => {
      // A comment counts as a body, so that a test can explain a busy wait.
      const isEmpty = /^(?:;|\{\s*\})$/.test(context.sourceCode.getText(node.body));
      if (isEmpty) context.report({ node, message: "Move the work from the loop's header into its body." });
    };
    return {
      WhileStatement: check,
      DoWhileStatement: check,
      ForStatement: check,
      ForInStatement: check,
      ForOfStatement: check,
    };
  },
};

// oxlint-disable-next-line import/no-default-export -- oxlint loads a plugin from the default export.
export default {
  meta: { name: 'tidelog' },
  rules: { 'no-parallel-assignment': noParallelAssignment, 'no-empty-loop': noEmptyLoop },
};
