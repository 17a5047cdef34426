package dev.cairn.it.combined;

import dev.cairn.base.error.CairnException;
import dev.cairn.it.combined.InterceptedClient.Protocol;
import dev.cairn.it.load.Load;
import java.time.Duration;

/// Crashes a writer at each point of a commit in turn, lets its locks expire, and then reads the
/// accounts with the read-only role, which cannot remove locks. Nobody else uses these accounts, so
/// the locks stay until the next step.
final class AbandonedLocks implements Runnable {
  /// With two Regions: before the prewrites, between them, after them, and between the commits.
  private static final int CRASH_POINTS = 4;

  /// The reader may have to wait for this long, if the transaction is not committed.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  private static final String MET = "meets an abandoned lock";
  private static final String READ_COMMIT = "reads an abandoned commit by ";

  private final User writer;
  private final User reader;
  private int steps;

  AbandonedLocks(User writer, User reader) {
    this.writer = writer;
    this.reader = reader;
    reader.progress().expect(reader.event(MET));
    reader.progress().expect(reader.event(READ_COMMIT + Protocol.ASYNC_COMMIT));
    reader.progress().expect(reader.event(READ_COMMIT + Protocol.TWO_PHASE));
  }

  @Override
  public void run() {
    var protocol = steps % 2 == 0 ? Protocol.ASYNC_COMMIT : Protocol.TWO_PHASE;
    int writes = CRASH_POINTS - 1 - steps / 2 % CRASH_POINTS;
    steps++;
    var transaction = new RecordedTransaction(writer, protocol, writes);
    boolean isCommitted = false;
    try (transaction) {
      Bank.ABANDONED.transfer(writer, transaction);
      isCommitted = true;
    } catch (CairnException e) {
      if (!transaction.client().hasCrashed()) {
        throw e;
      }
    }
    Load.sleep(RecordedTransaction.LOCK_TTL.plusMillis(300));

    var client = new InterceptedClient(reader.client(), InterceptedClient.NO_CRASH);
    var transactions = client.transactions(protocol, READ_TIMEOUT, RecordedTransaction.LOCK_TTL);
    try {
      Bank.ABANDONED.audit(reader, reader.snapshot(transactions));
      if (isCommitted && client.hasMetLock()) {
        reader.count(READ_COMMIT + transaction.client().protocol());
      }
    } finally {
      if (client.hasMetLock()) {
        reader.count(MET);
      }
    }
  }
}
