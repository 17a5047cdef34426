package dev.cairn.cli.ctl;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.rpc.placement.PdClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl split`.
@Command(
    name = "split",
    description = {
      "Splits Regions at the given keys, or splits a key range into equal parts.",
      "",
      "Split before a bulk load, so that it does not start on a single Region. A key that is"
          + " already a Region bound is skipped, so the command is safe to repeat. Regions that"
          + " stay small are merged again after PD's split-merge-interval.",
      "",
      "Transactional clients can use only Regions whose bounds are encoded keys, so pass their"
          + " keys with --txn. --parts chooses encoded bounds wherever the range has enough of"
          + " them.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl split --txn user/k user/t",
      "  cairn ctl split --txn --parts 16 --from customers/ --to customers0",
      "  cairn ctl split --parts 100 --from user/ --to user0 --scatter"
    })
final class SplitCtl extends CtlSubcommand {
  private static final int BATCH_KEYS = 128;
  private static final int RETRIES = 8;
  private static final int PARTS_MAX = 1_000_000;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      arity = "0..*",
      paramLabel = "KEY",
      description = "Keys to split at. \\xHH stands for any byte.")
  private List<String> keys = new ArrayList<>();

  @Option(names = "--hex", description = "Read keys as hexadecimal.")
  private boolean hex;

  @Option(
      names = "--parts",
      paramLabel = "N",
      description = "Split the range into this many parts.")
  private int parts;

  @Option(names = "--from", paramLabel = "KEY", description = "With --parts: start of the range.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "With --parts: end of the range, exclusive.")
  private String to = "";

  @Option(
      names = "--keyspace",
      paramLabel = "ID",
      description = {
        "API V2 only: keyspace of the keys, which are raw keys unless --txn is given. Without"
            + " this option, pass keys in their stored encoding."
      })
  private @Nullable Integer keyspace;

  @Option(
      names = "--scatter",
      description = "Also scatter the new Regions and their leaders across the stores.")
  private boolean scatter;

  @Option(names = "--txn", description = "The keys, --from and --to are transactional keys.")
  private boolean txn;

  @Option(
      names = "--repair",
      description =
          "Split on both sides of every bound that transactional clients cannot decode, so that they can use the keys around it.")
  private boolean repair;

  @Override
  public Integer call() {
    // Guards come first, so that a command that is interrupted leaves no bound without them.
    var splitKeys =
        splitKeys().stream().sorted(Comparator.comparing(SplitCtl::isUndecodable)).toList();
    if (splitKeys.isEmpty()) {
      say("All Region bounds are decodable; nothing to repair");
      return Exit.OK;
    }
    warnIfUndecodable(splitKeys);
    int done = 0;
    try (var cluster = flags().cluster().connect(1)) {
      // After this, a timeout is more likely the fault of a Region than of PD.
      var _ = PdClient.await(cluster.pd().clusterId());
      for (int offset = 0; offset < splitKeys.size(); offset += BATCH_KEYS) {
        var batch = splitKeys.subList(offset, Math.min(splitKeys.size(), offset + BATCH_KEYS));
        long percent = split(cluster.pd(), batch, done);
        if (percent < 100) {
          note(
              "split at %,d of %,d keys, then PD completed only %d %% of the next %d; run 'cairn ctl region --check', then repeat this command"
                  .formatted(done, splitKeys.size(), percent, batch.size()));
          return Exit.FAILED;
        }
        done += batch.size();
        if (done < splitKeys.size()) {
          note("  %,d of %,d keys".formatted(done, splitKeys.size()));
        }
      }
    }
    say("Regions are split at %,d keys".formatted(done));
    if (scatter) {
      note("scattering is only requested; follow it with 'cairn ctl operator list'");
    }
    return Exit.OK;
  }

  private long split(PdClient pd, List<ByteString> batch, int done) {
    try {
      return PdClient.await(pd.splitRegions(batch, RETRIES, scatter));
    } catch (CairnException e) {
      if (e.code() == ErrorCode.PD_UNREACHABLE) {
        note(
            "split at %,d keys; the next %d are not confirmed. PD responds only once their Regions have split, so check them with 'cairn ctl region --check'"
                .formatted(done, batch.size()));
      }
      throw e;
    }
  }

  private static boolean isUndecodable(ByteString key) {
    return !RegionBounds.isDecodable(Key.of(MemComparable.withoutWhatFollows(key.toByteArray())));
  }

  private void warnIfUndecodable(List<ByteString> bounds) {
    var undecodable = bounds.stream().filter(SplitCtl::isUndecodable).toList();
    if (undecodable.isEmpty()) {
      return;
    }
    String effect =
        parts == 0
            ? "They cannot use the Regions on either side until you run 'cairn ctl split --repair'."
            : "These split raw keys only, and transactional scans across them fail.";
    note(
        "warning: transactional clients cannot decode %,d of these bounds, such as \"%s\". %s Use --txn for transactional keys; raw clients are not affected."
            .formatted(
                undecodable.size(), new KeyText(hex).format(undecodable.getFirst()), effect));
  }

  private List<ByteString> repairKeys() {
    boolean hasRange = parts != 0 || !from.isEmpty() || !to.isEmpty();
    if (!keys.isEmpty() || hasRange || isEncoding()) {
      throw usageError("--repair takes no keys, --parts, --from, --to, --txn or --keyspace");
    }
    return UndecodableRegions.guards(http().regions("/regions"));
  }

  private boolean isEncoding() {
    return txn || keyspace != null;
  }

  private List<ByteString> splitKeys() {
    if (repair) {
      return repairKeys();
    }
    if (keys.isEmpty() == (parts == 0)) {
      throw usageError("specify either keys or --parts");
    }
    if (parts == 0 && !(from.isEmpty() && to.isEmpty())) {
      throw usageError("--from and --to require --parts");
    }
    var text = new KeyText(hex);
    if (parts == 0) {
      return keys.stream()
          .map(key -> toStoredKey(text.parse(key, "key")))
          .sorted(SplitKeyGenerator.ORDER)
          .toList();
    }
    if (parts < 2 || parts > PARTS_MAX) {
      throw usageError("--parts must be between 2 and %,d".formatted(PARTS_MAX));
    }
    var start = text.parse(from, "--from");
    var end = text.parse(to, "--to");
    var bounds =
        isEncoding()
            ? SplitKeyGenerator.of(start, end, parts)
            : SplitKeyGenerator.forRawKeys(start, end, parts);
    if (bounds.isEmpty()) {
      throw usageError("--from must be less than --to");
    }
    return bounds.stream().map(this::toStoredKey).toList();
  }

  private ByteString toStoredKey(ByteString key) {
    return StoredKeyFormat.of(spec().commandLine(), txn, keyspace).encode(key);
  }
}
