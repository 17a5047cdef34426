package dev.cairn.functions.wasm;

import com.dylibso.chicory.runtime.ByteArrayMemory;
import com.dylibso.chicory.runtime.ChicoryInterruptedException;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.types.DataSegment;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import dev.cairn.base.config.ByteSize;
import dev.cairn.functions.FunctionException;

/// The memory of an instance. Growing past its limit ends the call with an error that says so. Bulk
/// operations check the time limit, which compiled code does only in loops and calls.
///
/// It also counts loop iterations (see [LoopPolls]) and the bytes of bulk operations, and lets the
/// JVM stop the thread at short intervals.
@SuppressWarnings({"deprecation", "removal"}) // Memory has deprecated abstract methods
final class LimitedMemory implements Memory {
  /// A step is one loop iteration, or [#BYTES_PER_STEP] of a bulk operation.
  private static final int STEPS_PER_SAFEPOINT = 1_024;

  private static final int BYTES_PER_STEP = 1_024;

  private final ByteArrayMemory memory;
  private final int pagesMax;
  private int stepsLeft = STEPS_PER_SAFEPOINT;

  LimitedMemory(MemoryLimits declared, int pagesMax) {
    this.memory =
        new ByteArrayMemory(
            new MemoryLimits(declared.initialPages(), Math.min(declared.maximumPages(), pagesMax)));
    this.pagesMax = pagesMax;
  }

  @Override
  public int grow(int pages) {
    if (pages() + Integer.toUnsignedLong(pages) > pagesMax) {
      throw new FunctionException(
          "it exceeded its memory limit of " + new ByteSize((long) pagesMax * PAGE_SIZE));
    }
    return memory.grow(pages);
  }

  @Override
  public byte[] readBytes(int address, int length) {
    checkBulk(address, length);
    return memory.readBytes(address, length);
  }

  @Override
  public void fill(byte value, int from, int to) {
    checkBulk(from, to - from);
    memory.fill(value, from, to);
  }

  @Override
  public void copy(int to, int from, int length) {
    checkBulk(from, length);
    memory.copy(to, from, length);
  }

  @Override
  public void initPassiveSegment(int segment, int to, int offset, int length) {
    checkBulk(to, length);
    memory.initPassiveSegment(segment, to, offset, length);
  }

  private void countSteps(int steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      stepsLeft = STEPS_PER_SAFEPOINT;
      // A native method is a safepoint that no compiler removes. This one makes no system call.
      var _ = Thread.holdsLock(this);
    }
  }

  private void checkBulk(int address, int length) {
    countSteps(Integer.divideUnsigned(length, BYTES_PER_STEP));
    if (Thread.currentThread().isInterrupted()) {
      throw new ChicoryInterruptedException("interrupted");
    }
    if (Integer.toUnsignedLong(address) + Integer.toUnsignedLong(length)
        > (long) pages() * PAGE_SIZE) {
      throw new FunctionException("it trapped: out of bounds memory access");
    }
  }

  @Override
  public int pages() {
    countSteps(1);
    return memory.pages();
  }

  @Override
  public int initialPages() {
    return memory.initialPages();
  }

  @Override
  public int maximumPages() {
    return memory.maximumPages();
  }

  @Override
  public boolean shared() {
    return memory.shared();
  }

  @Override
  public void initialize(Instance instance, DataSegment[] segments) {
    memory.initialize(instance, segments);
  }

  @Override
  public void write(int address, byte[] data, int offset, int size) {
    memory.write(address, data, offset, size);
  }

  @Override
  public byte read(int address) {
    return memory.read(address);
  }

  @Override
  public void writeI32(int address, int data) {
    memory.writeI32(address, data);
  }

  @Override
  public int readInt(int address) {
    return memory.readInt(address);
  }

  @Override
  public void writeLong(int address, long data) {
    memory.writeLong(address, data);
  }

  @Override
  public long readLong(int address) {
    return memory.readLong(address);
  }

  @Override
  public void writeShort(int address, short data) {
    memory.writeShort(address, data);
  }

  @Override
  public short readShort(int address) {
    return memory.readShort(address);
  }

  @Override
  public long readU16(int address) {
    return memory.readU16(address);
  }

  @Override
  public void writeByte(int address, byte data) {
    memory.writeByte(address, data);
  }

  @Override
  public void writeF32(int address, float data) {
    memory.writeF32(address, data);
  }

  @Override
  public long readF32(int address) {
    return memory.readF32(address);
  }

  @Override
  public float readFloat(int address) {
    return memory.readFloat(address);
  }

  @Override
  public void writeF64(int address, double data) {
    memory.writeF64(address, data);
  }

  @Override
  public double readDouble(int address) {
    return memory.readDouble(address);
  }

  @Override
  public long readF64(int address) {
    return memory.readF64(address);
  }

  @Override
  public void zero() {
    memory.zero();
  }

  @Override
  public void drop(int segment) {
    memory.drop(segment);
  }

  @Override
  public Object lock(int address) {
    return memory.lock(address);
  }

  @Override
  public int waitOn(int address, int expected, long timeout) {
    return memory.waitOn(address, expected, timeout);
  }

  @Override
  public int waitOn(int address, long expected, long timeout) {
    return memory.waitOn(address, expected, timeout);
  }

  @Override
  public int notify(int address, int threads) {
    return memory.notify(address, threads);
  }
}
