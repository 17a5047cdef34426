package dev.cairn.cli.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnConfig;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `cairn txn demo`.
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = "Moves money between two accounts and tells each step, and what a conflict is.")
final class DemoCommand implements Callable<Integer> {
  private static final ByteString ALICE = ByteString.copyFromUtf8("demo/alice");
  private static final ByteString BOB = ByteString.copyFromUtf8("demo/bob");
  private static final long AMOUNT = 10;
  private static final long OPENED = 100;

  private final Console console;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  DemoCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    // Two phases, though one would do for so little: they are what is to be seen.
    var config = TxnConfig.DEFAULT.withPatience(flags.timeout()).inTwoPhases();
    try (var cluster = flags.connect(1);
        var port = new RemoteTxnCluster(cluster)) {
      var client = RemoteTxnCluster.client(new NarratedCluster(port, console), config);

      console.say("1. Alice and Bob get " + OPENED + " each.");
      var opening = client.begin();
      put(opening, ALICE, OPENED);
      put(opening, BOB, OPENED);
      expect(opening.commit());

      console.say(
          "2. A transaction looks at Alice: from now on it sees what was committed until now.");
      var transfer = client.begin();
      long alice = get(transfer, ALICE);
      console.say("3. Somebody else does the same.");
      var other = client.begin();
      long seen = get(other, ALICE);

      console.say("4. The first one moves " + AMOUNT + " from Alice to Bob.");
      long bob = get(transfer, BOB);
      put(transfer, ALICE, alice - AMOUNT);
      put(transfer, BOB, bob + AMOUNT);
      console.say("   Nobody sees that yet: it is in the client's memory.");
      console.say("5. It commits: all keys are locked first, then the first of them decides.");
      expect(transfer.commit());

      console.say("6. The other one has seen " + seen + " at Alice's, and wants to spend it.");
      put(other, ALICE, seen - OPENED);
      if (!(other.commit() instanceof CommitOutcome.RolledBack(var why))) {
        throw new CairnException(ErrorCode.BUG, "two transactions have spent the same money");
      }
      console.say("   It is rolled back, for " + why + ". It would have to begin anew.");

      console.say("7. What is there now:");
      var end = client.begin();
      console.say("   Alice %d, Bob %d".formatted(get(end, ALICE), get(end, BOB)));
      return Exit.OK;
    }
  }

  private static void expect(CommitOutcome outcome) {
    switch (outcome) {
      case CommitOutcome.Committed _ -> {}
      case CommitOutcome.RolledBack(var why) ->
          throw new CairnException(ErrorCode.REQUEST_FAILED, "it was rolled back: " + why);
      case CommitOutcome.Unknown(var why) ->
          throw new CairnException(ErrorCode.REQUEST_FAILED, "nobody knows the outcome: " + why);
    }
  }

  private static long get(Transaction transaction, ByteString account) {
    return transaction.get(account).map(value -> Long.parseLong(value.toStringUtf8())).orElse(0L);
  }

  private static void put(Transaction transaction, ByteString account, long amount) {
    transaction.put(account, ByteString.copyFromUtf8(Long.toString(amount)));
  }
}
