package dev.cairn.functions.wasm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.dylibso.chicory.runtime.HostFunction;
import com.dylibso.chicory.runtime.ImportValues;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.ValType;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.error.Invariant;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The imports that one instance gets from the module `cairn`, and its only way out. They are
/// described in docs/develop/functions.md.
final class HostCalls {
  static final String MODULE = "cairn";

  private static final int RESULT_BYTES_MAX = 1 << 20;
  private static final int MESSAGE_BYTES_MAX = 1 << 10;
  private static final int SPARE_STACK_FRAMES = 2_048;
  private static final long[] NOTHING = {};

  private @Nullable CallContext context;
  private ByteString result = ByteString.EMPTY;
  private @Nullable RuntimeException failure;

  /// All parameters and results are `i32`.
  enum Import {
    ARGUMENT(2, 1),
    CALLER(2, 1),
    KEY(3, 1),
    GET(4, 1),
    SEEK(4, 1),
    PUT(5, 0),
    UPDATE(5, 0),
    DELETE(2, 0),
    RESULT(2, 0),
    FAIL(2, 0);

    private final int parameters;
    private final int results;

    Import(int parameters, int results) {
      this.parameters = parameters;
      this.results = results;
    }

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    FunctionType type() {
      return FunctionType.of(
          Collections.nCopies(parameters, ValType.I32), Collections.nCopies(results, ValType.I32));
    }
  }

  ImportValues link(Set<Import> imports) {
    var values = ImportValues.builder();
    for (var imported : imports) {
      values.addFunction(
          new HostFunction(
              MODULE,
              imported.label(),
              imported.type(),
              (instance, arguments) -> call(imported, new Frame(instance.memory(), arguments))));
    }
    return values.build();
  }

  void bind(CallContext call) {
    context = call;
  }

  ByteString result() {
    return result;
  }

  /// Whether the exception came out of the store's own code, and not from the module's.
  boolean threw(RuntimeException exception) {
    return exception.equals(failure);
  }

  private long[] call(Import imported, Frame frame) {
    var _ = reserveStack(SPARE_STACK_FRAMES);
    try {
      return dispatch(imported, frame, Invariant.present(context, "context of a running function"));
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  /// After a deep recursion, the stack overflows here and not halfway through the engine's code.
  private static int reserveStack(int frames) {
    return frames == 0 ? 0 : 1 + reserveStack(frames - 1);
  }

  private long[] dispatch(Import imported, Frame frame, CallContext call) {
    return switch (imported) {
      case ARGUMENT -> frame.output(call.argument().toByteArray());
      case CALLER -> frame.output(call.caller().getBytes(UTF_8));
      case KEY -> {
        int index = frame.nextInt();
        yield frame.output(
            index >= 0 && index < call.keys().size() ? call.keys().get(index).bytes() : null);
      }
      case GET -> frame.output(call.get(frame.nextKey()));
      case SEEK -> {
        var found = call.seek(frame.nextKey());
        yield frame.output(found == null ? null : found.bytes());
      }
      case PUT -> {
        call.put(frame.nextKey(), frame.nextBytes(), frame.nextInt());
        yield NOTHING;
      }
      case UPDATE -> {
        call.update(frame.nextKey(), frame.nextBytes(), frame.nextInt());
        yield NOTHING;
      }
      case DELETE -> {
        call.delete(frame.nextKey());
        yield NOTHING;
      }
      case RESULT -> {
        setResult(frame.nextBytes());
        yield NOTHING;
      }
      case FAIL -> throw new FunctionException(message(frame.nextBytes()));
    };
  }

  private void setResult(byte[] value) {
    if (value.length > RESULT_BYTES_MAX) {
      throw new FunctionException("a result may have at most " + new ByteSize(RESULT_BYTES_MAX));
    }
    result = UnsafeByteOperations.unsafeWrap(value);
  }

  private static String message(byte[] text) {
    return new String(text, 0, Math.min(text.length, MESSAGE_BYTES_MAX), UTF_8)
        .replaceAll("\\p{Cc}", " ");
  }

  /// Reads the arguments of an import from left to right.
  private static final class Frame {
    private final Memory memory;
    private final long[] arguments;
    private int next;

    Frame(Memory memory, long[] arguments) {
      this.memory = memory;
      this.arguments = arguments;
    }

    int nextInt() {
      return (int) arguments[next++];
    }

    byte[] nextBytes() {
      return memory.readBytes(nextInt(), nextInt());
    }

    Key nextKey() {
      return Key.of(nextBytes());
    }

    /// Copies as much of `value` as fits into the next buffer. Returns its full length, or -1.
    long[] output(byte @Nullable [] value) {
      if (value == null) {
        return new long[] {-1};
      }
      memory.write(nextInt(), value, 0, Math.clamp(nextInt(), 0, value.length));
      return new long[] {value.length};
    }
  }
}
