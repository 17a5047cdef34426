package dev.cairn.cli.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.dylibso.chicory.wabt.Wat2Wasm;
import dev.cairn.base.config.ByteSize;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.wasm.CompiledModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/// Reads a WebAssembly module in binary form or, from a `.wat` file, in text form.
final class ModuleFile {
  /// Debug information makes a file much larger than the module that is deployed.
  private static final ByteSize FILE_MAX = ByteSize.ofMib(16);

  private static final ByteSize TEXT_MAX = ByteSize.ofMib(1);

  /// The assembler recurses for each level. From about 140 on it overflows its stack, and then
  /// fails with an unrelated error or never ends.
  static final int NESTING_MAX = 120;

  /// The comments, strings, parentheses and words of the text form.
  private static final Pattern TOKEN =
      Pattern.compile(
          ";;.*|\\(;(?s:.*?)(?:;\\)|\\z)|\"(?:[^\"\\\\]++|\\\\.)*+\"?|[()]|[^\\s()\";]+");

  private ModuleFile() {}

  /// Throws [FunctionException] if the file holds no module.
  static byte[] read(Path file) {
    boolean isText = file.toString().toLowerCase(Locale.ROOT).endsWith(".wat");
    var max = isText ? TEXT_MAX : FILE_MAX;
    byte[] content;
    try (var in = Files.newInputStream(file)) {
      content = in.readNBytes(max.toInt() + 1);
    } catch (NoSuchFileException e) {
      throw new FunctionException("the file does not exist", e);
    } catch (IOException e) {
      throw new FunctionException("cannot read the file: " + e, e);
    }
    if (content.length > max.toInt()) {
      throw new FunctionException("the file is larger than " + max);
    }
    return CompiledModule.strip(isText ? assemble(new String(content, UTF_8)) : content);
  }

  /// The greatest depth of parentheses and of blocks that close with `end`.
  private static int nesting(String text) {
    var outerDepths = new ArrayDeque<Integer>();
    int depth = 0;
    int deepest = 0;
    var previous = "";
    for (var tokens = TOKEN.matcher(text); tokens.find(); previous = tokens.group()) {
      boolean isFolded = previous.equals("(");
      switch (tokens.group()) {
        case "(" -> outerDepths.push(depth++);
        case ")" -> depth = Objects.requireNonNullElse(outerDepths.poll(), 0);
        case "block", "loop", "if", "try", "try_table" -> depth += isFolded ? 0 : 1;
        case "then", "else" -> depth -= isFolded ? 1 : 0;
        case "end" -> depth--;
        default -> {}
      }
      deepest = Math.max(deepest, depth);
    }
    return deepest;
  }

  private static byte[] assemble(String text) {
    if (text.indexOf(0) >= 0) {
      throw new FunctionException("a .wat file must be text in UTF-8");
    }
    var normalized = text.replaceFirst("^\uFEFF", "").replaceAll("\r\n?", "\n");
    int nesting = nesting(normalized);
    if (nesting > NESTING_MAX) {
      throw new FunctionException(
          "its blocks and expressions are nested %d deep, but a .wat file may have only %d levels of nesting; assemble it with wat2wasm, and deploy the .wasm file"
              .formatted(nesting, NESTING_MAX));
    }
    try {
      return Wat2Wasm.parse(normalized);
    } catch (RuntimeException e) {
      throw new FunctionException(
          "invalid module: "
              + String.valueOf(e.getMessage())
                  .lines()
                  .findFirst()
                  .orElse("")
                  .replaceFirst("^\\S*\\.wat?s?t?:", "line "),
          e);
    }
  }
}
