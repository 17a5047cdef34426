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
import java.util.Locale;

/// Reads a WebAssembly module in binary form or, from a `.wat` file, in text form.
final class ModuleFile {
  /// Debug information makes a file much larger than the module that is deployed.
  private static final ByteSize FILE_MAX = ByteSize.ofMib(16);

  private static final ByteSize TEXT_MAX = ByteSize.ofMib(1);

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

  private static byte[] assemble(String text) {
    if (text.indexOf(0) >= 0) {
      throw new FunctionException("a .wat file must be text in UTF-8");
    }
    try {
      return Wat2Wasm.parse(text.replaceFirst("^\uFEFF", "").replaceAll("\r\n?", "\n"));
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
