package dev.cairn.runner.lint;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The size limits and forbidden imports of one file. They are checked on the syntax tree that the
/// compiler has built anyway.
final class SourceRules extends TreeScanner<@Nullable Void, @Nullable Void> {
  private static final int FILE_LINES_MAX = 700;
  private static final int METHOD_LINES_MAX = 70;
  private static final int PARAMETERS_MAX = 7;

  private final CompilationUnitTree file;
  private final SourcePositions positions;
  private final String text;
  private final List<String> findings = new ArrayList<>();

  private SourceRules(CompilationUnitTree file, SourcePositions positions) throws IOException {
    this.file = file;
    this.positions = positions;
    this.text = file.getSourceFile().getCharContent(true).toString();
  }

  /// The findings in a file that is parsed but not yet analyzed, which would add members.
  static List<String> check(CompilationUnitTree file, SourcePositions positions)
      throws IOException {
    var rules = new SourceRules(file, positions);
    rules.limit(file, "lines in the file", rules.text.lines().count(), FILE_LINES_MAX);
    rules.scan(file, null);
    return rules.findings;
  }

  @Override
  public @Nullable Void visitImport(ImportTree tree, @Nullable Void unused) {
    var name = tree.getQualifiedIdentifier().toString();
    if (name.endsWith(".*")) {
      report(tree, "import each name instead of " + name);
    } else if (name.matches("org\\.junit\\.jupiter\\.api\\.Test(Method|Class)Order")) {
      report(tree, "no test may depend on the order of methods or classes");
    }
    return null;
  }

  @Override
  public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
    if (method.getBody() != null) {
      limit(method, "lines of code in the method", codeLines(method.getBody()), METHOD_LINES_MAX);
    }
    boolean isConstructor = method.getReturnType() == null;
    boolean overrides =
        method.getModifiers().getAnnotations().stream()
            .anyMatch(annotation -> annotation.getAnnotationType().toString().equals("Override"));
    if (!isConstructor && !overrides) {
      limit(method, "parameters", method.getParameters().size(), PARAMETERS_MAX);
    }
    return super.visitMethod(method, null);
  }

  private long codeLines(Tree tree) {
    int start = (int) positions.getStartPosition(file, tree);
    int end = (int) positions.getEndPosition(file, tree);
    return text.substring(start, end)
        .lines()
        .filter(line -> !line.isBlank() && !line.strip().startsWith("//"))
        .count();
  }

  private void limit(Tree tree, String what, long count, int max) {
    if (count > max) {
      report(tree, count + " " + what + "; the limit is " + max);
    }
  }

  private void report(Tree tree, String message) {
    long line =
        file.getLineMap().getLineNumber(Math.max(0, positions.getStartPosition(file, tree)));
    findings.add(file.getSourceFile().getName() + ":" + line + ": error: " + message);
  }
}
