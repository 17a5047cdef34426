package dev.cairn.functions.wasm;

import com.dylibso.chicory.wasm.Encoding;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.WasmWriter;
import com.dylibso.chicory.wasm.types.FunctionBody;
import com.dylibso.chicory.wasm.types.OpCode;
import com.dylibso.chicory.wasm.types.SectionId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Makes each iteration of each loop call [LimitedMemory#pages], which reaches safepoints.
///
/// With the serial and parallel collectors, HotSpot compiles counted loops without a safepoint
/// poll. A collection would then stop all other threads, the one that enforces the time limit too,
/// until the loop ends.
final class LoopPolls {
  private static final int HEADER_BYTES = 8;

  /// `memory.size` of memory 0, and `drop`.
  private static final byte[] POLL = {0x3F, 0x00, 0x1A};

  private LoopPolls() {}

  /// The module with the polls. `parsed` is the parsed form of `binary`, and has a memory.
  static WasmModule addTo(WasmModule parsed, byte[] binary) {
    var in = ByteBuffer.wrap(binary).position(HEADER_BYTES);
    var out = new WasmWriter();
    while (in.hasRemaining()) {
      int id = in.get();
      int end = endOfSizedPart(in);
      out.writeSection(
          id,
          id == SectionId.CODE
              ? code(parsed, binary, in)
              : Arrays.copyOfRange(binary, in.position(), end));
      in.position(end);
    }
    return Parser.parse(out.bytes());
  }

  private static byte[] code(WasmModule parsed, byte[] binary, ByteBuffer in) {
    var out = new ByteArrayOutputStream();
    int count = (int) Encoding.readVarUInt32(in);
    WasmWriter.writeVarUInt32(out, count);
    for (int i = 0; i < count; i++) {
      int end = endOfSizedPart(in);
      byte[] body = body(parsed.codeSection().getFunctionBody(i), binary, in.position(), end);
      WasmWriter.writeVarUInt32(out, body.length);
      out.writeBytes(body);
      in.position(end);
    }
    return out.toByteArray();
  }

  /// The address of an instruction is its offset in `binary`.
  private static byte[] body(FunctionBody parsed, byte[] binary, int start, int end) {
    var out = new ByteArrayOutputStream();
    int copied = start;
    boolean beginsLoop = false;
    for (var instruction : parsed.instructions()) {
      if (beginsLoop) {
        out.write(binary, copied, instruction.address() - copied);
        out.writeBytes(POLL);
        copied = instruction.address();
      }
      beginsLoop = instruction.opcode() == OpCode.LOOP;
    }
    out.write(binary, copied, end - copied);
    return out.toByteArray();
  }

  /// Reads a size, and returns where the bytes that it counts end.
  private static int endOfSizedPart(ByteBuffer in) {
    int size = (int) Encoding.readVarUInt32(in);
    return in.position() + size;
  }
}
