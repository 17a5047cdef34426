package dev.cairn.functions.wasm;

import com.dylibso.chicory.wasm.Encoding;
import com.dylibso.chicory.wasm.types.SectionId;
import dev.cairn.functions.FunctionException;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Checks the lengths and counts in a binary module. Chicory's parser allocates by them before it
/// checks them, so a damaged module could exhaust the heap.
final class ModuleSections {
  private static final byte[] HEADER = {0, 'a', 's', 'm', 1, 0, 0, 0};
  private static final int FUNCTION_TYPE = 0x60;
  private static final int EXTERN_REF = 0x6F;
  private static final int I32_CONST = 0x41;
  private static final int END = 0x0B;
  private static final int LOCALS_MAX = 200_000;
  private static final int PARAMETERS_MAX = 100;

  private long locals;

  private ModuleSections() {}

  /// Returns the module without its custom sections, such as debug information.
  static byte[] checkAndStrip(byte[] module) {
    if (!Arrays.equals(Arrays.copyOf(module, Math.min(module.length, HEADER.length)), HEADER)) {
      throw new FunctionException("it does not begin with the header of a WebAssembly module");
    }
    var in = ByteBuffer.wrap(module).position(HEADER.length);
    var kept = new ByteArrayOutputStream();
    kept.writeBytes(HEADER);
    var sections = new ModuleSections();
    while (in.hasRemaining()) {
      int start = in.position();
      try {
        int id = in.get();
        var section = slice(in);
        if (id != SectionId.CUSTOM) {
          sections.check(id, section);
          kept.write(module, start, in.position() - start);
        }
      } catch (BufferUnderflowException e) {
        throw new FunctionException("the section at byte " + start + " is truncated or damaged", e);
      }
    }
    return kept.toByteArray();
  }

  private void check(int id, ByteBuffer in) {
    switch (id) {
      case SectionId.TYPE -> forEach(in, () -> functionType(in));
      case SectionId.IMPORT ->
          forEach(
              in,
              () -> {
                skipBytes(in);
                skipBytes(in);
                require(in.get() == 0, "imports other than functions");
                skipIndex(in);
              });
      case SectionId.EXPORT ->
          forEach(
              in,
              () -> {
                skipBytes(in);
                var _ = in.get();
                skipIndex(in);
              });
      case SectionId.ELEMENT -> forEach(in, () -> element(in));
      case SectionId.CODE -> forEach(in, () -> locals(slice(in)));
      case SectionId.DATA ->
          forEach(
              in,
              () -> {
                int mode = in.get();
                require(mode == 0 || mode == 1, "several memories");
                if (mode == 0) {
                  offset(in);
                }
                skipBytes(in);
              });
      case SectionId.START ->
          throw new FunctionException(
              "it has a start function; export that as _initialize instead");
      default -> require(id != SectionId.TAG, "exceptions");
    }
  }

  private static void functionType(ByteBuffer in) {
    require(in.get() == FUNCTION_TYPE, "garbage-collected types");
    for (var types : List.of(slice(in), slice(in))) {
      require(
          types.remaining() <= PARAMETERS_MAX,
          "more than " + PARAMETERS_MAX + " parameters or results");
      while (types.hasRemaining()) {
        valueType(types);
      }
    }
  }

  /// Modes 0 and 2 are active segments of function indexes; 1 is passive and 3 declarative.
  private static void element(ByteBuffer in) {
    int mode = in.get();
    require(mode >= 0 && mode <= 3, "expressions as table elements");
    if (mode == 2) {
      skipIndex(in);
    }
    if (mode % 2 == 0) {
      offset(in);
    }
    if (mode != 0) {
      skipIndex(in);
    }
    forEach(in, () -> skipIndex(in));
  }

  private void locals(ByteBuffer body) {
    forEach(
        body,
        () -> {
          locals += Encoding.readVarUInt32(body);
          require(locals <= LOCALS_MAX, "more than " + LOCALS_MAX + " local variables");
          valueType(body);
        });
  }

  private static void valueType(ByteBuffer in) {
    require(in.get() >= EXTERN_REF, "typed references");
  }

  private static void offset(ByteBuffer in) {
    require(in.get() == I32_CONST, "computed offsets");
    var _ = Encoding.readVarSInt32(in);
    require(in.get() == END, "computed offsets");
  }

  private static void forEach(ByteBuffer in, Runnable item) {
    for (int left = length(in); left > 0; left--) {
      item.run();
    }
  }

  private static void skipIndex(ByteBuffer in) {
    var _ = Encoding.readVarUInt32(in);
  }

  private static void skipBytes(ByteBuffer in) {
    var _ = slice(in);
  }

  private static ByteBuffer slice(ByteBuffer in) {
    int length = length(in);
    var part = in.slice(in.position(), length);
    in.position(in.position() + length);
    return part;
  }

  private static int length(ByteBuffer in) {
    long length = Encoding.readVarUInt32(in);
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    return (int) length;
  }

  static void require(boolean isSupported, String feature) {
    if (!isSupported) {
      throw new FunctionException("it uses " + feature + ", which functions do not support");
    }
  }
}
