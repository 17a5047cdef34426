package dev.cairn.cli.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn txn demo`.
@Command(
    name = "demo",
    description =
        "Shows each step of a transfer between two accounts, and a write conflict. It writes the keys demo/alice and demo/bob.")
final class DemoCommand extends CliCommand {
  private static final ByteString ALICE = ByteString.copyFromUtf8("demo/alice");
  private static final ByteString BOB = ByteString.copyFromUtf8("demo/bob");
  private static final long AMOUNT = 10;
  private static final long INITIAL_BALANCE = 100;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Override
  public Integer call() {
    // Force two-phase commit, which the demo shows, although 1PC would do.
    var config = TxnConfig.DEFAULT.withTimeout(flags.timeout()).withTwoPhaseCommit();
    try (var connected = flags.clientBuilder().connect()) {
      var context = connected.txn().context();
      var codec = context.codec();
      var aliceKey = codec.toWire(ALICE);
      var bobKey = codec.toWire(BOB);
      var narrated = new NarratedCluster(context.cluster(), codec, console());
      var client = new TxnClient(narrated, context.router(), codec, config);

      say("1. Alice and Bob start with " + INITIAL_BALANCE + " each.");
      var setup = client.begin();
      put(setup, aliceKey, INITIAL_BALANCE);
      put(setup, bobKey, INITIAL_BALANCE);
      var _ = setup.commitOrThrow();

      say("2. A transaction reads Alice's balance. It sees a snapshot as of its start timestamp.");
      var transfer = client.begin();
      long alice = get(transfer, aliceKey);
      say("3. A second transaction reads the same balance.");
      var other = client.begin();
      long seen = get(other, aliceKey);

      say("4. The first transaction moves " + AMOUNT + " from Alice to Bob.");
      long bob = get(transfer, bobKey);
      put(transfer, aliceKey, alice - AMOUNT);
      put(transfer, bobKey, bob + AMOUNT);
      say("   The writes are buffered in the client, so no other transaction sees them yet.");
      say("5. It commits: prewrite locks all keys, then committing the primary key decides.");
      var _ = transfer.commitOrThrow();

      say("6. The second transaction read " + seen + " as Alice's balance and tries to spend it.");
      put(other, aliceKey, seen - INITIAL_BALANCE);
      if (!(other.commit() instanceof CommitOutcome.RolledBack(var reason))) {
        throw new CairnException(ErrorCode.BUG, "two conflicting transactions both committed");
      }
      say("   It is rolled back: " + reason + ". An application would retry it.");

      say("7. Final balances:");
      var end = client.begin();
      say("   Alice %d, Bob %d".formatted(get(end, aliceKey), get(end, bobKey)));
      return Exit.OK;
    }
  }

  private static long get(Transaction transaction, ByteString account) {
    return transaction.get(account).map(value -> Long.parseLong(value.toStringUtf8())).orElse(0L);
  }

  private static void put(Transaction transaction, ByteString account, long amount) {
    transaction.put(account, ByteString.copyFromUtf8(Long.toString(amount)));
  }
}
