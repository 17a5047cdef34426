package dev.cairn.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.tikv.raw.RawKVClient;

/// Continuously writes and reads registers, and checks every result. A failed call is expected
/// under faults; a wrong result is a bug.
public final class RegisterLoad extends Load {
  /// The event of an acknowledged write.
  public static final String WRITES = "writes";

  private static final int REGISTERS_PER_WRITER = 8;

  private final RawKVClient client;
  private final List<Writer> writers = new ArrayList<>();
  private final List<Register> registers = new CopyOnWriteArrayList<>();

  /// Creates the threads without starting them.
  ///
  /// @param client must stay open until the threads have ended
  /// @param name the prefix of all keys
  public RegisterLoad(RawKVClient client, String name, int writerCount, int readerCount) {
    super(new Progress(), Duration.ofSeconds(90));
    this.client = client;
    for (int i = 0; i < writerCount; i++) {
      writers.add(new Writer(name + "/" + i));
      addThrottled(name + "-writer-" + i, writers.getLast());
    }
    for (int i = 0; i < readerCount; i++) {
      var random = new SplittableRandom(i);
      addThrottled(name + "-reader-" + i, () -> read(random));
    }
  }

  /// Whether every writer has begun a write after `nanoTime` that was acknowledged.
  public boolean hasProgressedSince(long nanoTime) {
    return writers.stream().allMatch(writer -> writer.hasProgressedSince(nanoTime));
  }

  /// Checks every register ever written, through `reader`. Every read must succeed.
  public void checkAll(RawKVClient reader) {
    check();
    assertThat(progress().of(WRITES)).as("acknowledged writes; %s", this).isPositive();
    registers.forEach(register -> register.check(reader));
  }

  private void read(SplittableRandom random) {
    if (!registers.isEmpty()) {
      attempt("reads", () -> registers.get(random.nextInt(registers.size())).check(client));
    }
  }

  private final class Writer implements Runnable {
    private final Deque<Register> mine = new ArrayDeque<>();
    private final String prefix;
    private int created;
    private volatile long lastAckedStartNanos;
    private volatile boolean hasWritten;

    Writer(String prefix) {
      this.prefix = prefix;
    }

    boolean hasProgressedSince(long nanoTime) {
      return hasWritten && lastAckedStartNanos - nanoTime > 0;
    }

    /// Writes its registers in turn, and replaces one whose write has failed.
    @Override
    public void run() {
      var register = mine.size() < REGISTERS_PER_WRITER ? newRegister() : mine.removeFirst();
      long startNanos = System.nanoTime();
      if (attempt(WRITES, () -> register.increment(client))) {
        mine.addLast(register);
        lastAckedStartNanos = startNanos;
        hasWritten = true;
      }
    }

    private Register newRegister() {
      var register = new Register(prefix + "/" + created++);
      registers.add(register);
      return register;
    }
  }
}
