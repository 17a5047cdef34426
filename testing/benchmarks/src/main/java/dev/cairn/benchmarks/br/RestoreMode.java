package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import kvproto.backup.File;
import kvproto.backup.RawRange;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DownloadRequestType;
import kvproto.import_sstpb.RewriteRule;
import kvproto.kvrpcpb.APIVersion;

/// What distinguishes BR's restore commands.
sealed interface RestoreMode {
  /// The key that a key of the backup has after the restore.
  default ByteString rewrite(ByteString key) {
    return key;
  }

  /// The form that a client's key has in Region bounds.
  default ByteString stored(ByteString key) {
    return Bounds.encode(key);
  }

  /// Sets the rule, the flags and the key range for downloading `file` for `region`.
  void describe(File file, kvproto.metapb.Region region, DownloadRequest.Builder request);

  /// The bound for the ingest, from a key in the response to a download.
  default ByteString ingestBound(ByteString downloaded) {
    return downloaded;
  }

  /// `restore full`, `db` and `table`. The prefixes and ranges are client keys.
  record Tables(List<RewriteRule> rules) implements RestoreMode {
    Optional<RewriteRule> rule(ByteString key) {
      return rules.stream().filter(rule -> key.startsWith(rule.getOldKeyPrefix())).findFirst();
    }

    @Override
    public ByteString rewrite(ByteString key) {
      var rule = rule(key).orElseThrow();
      return rule.getNewKeyPrefix().concat(key.substring(rule.getOldKeyPrefix().size()));
    }

    @Override
    public void describe(File file, kvproto.metapb.Region region, DownloadRequest.Builder request) {
      var rule = rule(file.getStartKey()).orElseThrow();
      request.setRewriteRule(rule).setRequestType(DownloadRequestType.Keyspace);
      request.getContextBuilder().setRequestSource(BrConnection.REQUEST_SOURCE);
      setRange(
          request,
          rule.getNewKeyPrefix(),
          Bounds.decode(region.getStartKey()),
          Bounds.decode(region.getEndKey()));
    }

    @Override
    public ByteString ingestBound(ByteString downloaded) {
      return downloaded.substring(0, downloaded.size() - Long.BYTES);
    }
  }

  /// `restore txn`, which describes its files as raw ones.
  record Txn() implements RestoreMode {
    @Override
    public void describe(File file, kvproto.metapb.Region region, DownloadRequest.Builder request) {
      request.setIsRawKv(true).setRewriteRule(RewriteRule.getDefaultInstance());
      setRange(request, ByteString.EMPTY, region.getStartKey(), region.getEndKey());
    }
  }

  /// `restore raw` of `range`.
  record Raw(RawRange range, APIVersion apiVersion) implements RestoreMode {
    @Override
    public ByteString stored(ByteString key) {
      return apiVersion == APIVersion.V2 ? Bounds.encode(key) : key;
    }

    @Override
    public void describe(File file, kvproto.metapb.Region region, DownloadRequest.Builder request) {
      new Txn().describe(file, region, request);
      var sst = request.getSstBuilder();
      var bounds = sst.getRangeBuilder();
      bounds.setStart(Bounds.laterStart(bounds.getStart(), stored(range.getStartKey())));
      var end = stored(range.getEndKey());
      if (Bounds.earlierEnd(end, bounds.getEnd()).equals(end)) {
        bounds.setEnd(end);
        sst.setEndKeyExclusive(true);
      }
    }
  }

  /// The range includes its end, even if that is the first key of the next Region.
  private static void setRange(
      DownloadRequest.Builder request, ByteString prefix, ByteString start, ByteString end) {
    request
        .getSstBuilder()
        .getRangeBuilder()
        .setStart(Bounds.laterStart(prefix, start))
        .setEnd(Bounds.earlierEnd(Bounds.padded(prefix, 10), end));
  }
}
