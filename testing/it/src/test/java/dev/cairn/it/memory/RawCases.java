package dev.cairn.it.memory;

import static dev.cairn.it.memory.DataSet.RAW_LARGE_VALUES;
import static dev.cairn.it.memory.DataSet.RAW_LONG_KEYS;
import static dev.cairn.it.memory.DataSet.RAW_SMALL_PAIRS;
import static dev.cairn.it.memory.TikvCases.LARGEST_VALUE;
import static dev.cairn.it.memory.TikvCases.NO_LIMIT;
import static dev.cairn.it.memory.TikvCases.ONE_BYTE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Collections;
import java.util.List;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.ScanArgument;
import kvproto.cairnpb.UpdateArgument;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;

/// The raw methods of `tikvpb.Tikv`.
record RawCases(TikvCases tikv) {
  static final ByteString LARGEST_KEY = ByteString.copyFromUtf8("raw/largest");

  void addReadsAndWrites() {
    tikv.write(
        "RawPut",
        "the largest value",
        () -> RawPutRequest.newBuilder().setKey(LARGEST_KEY).setValue(LARGEST_VALUE));
    tikv.read("RawGet", "the largest value", () -> RawGetRequest.newBuilder().setKey(LARGEST_KEY));
    tikv.write(
        "RawCompareAndSwap",
        "the largest values",
        () ->
            RawCASRequest.newBuilder()
                .setKey(LARGEST_KEY)
                .setPreviousValue(LARGEST_VALUE)
                .setValue(LARGEST_VALUE));
    tikv.read(
        "RawBatchGet",
        "one large value many times",
        () ->
            RawBatchGetRequest.newBuilder().addAllKeys(Collections.nCopies(100_000, LARGEST_KEY)));
    addRangeReads();
    addLargeWrites();
  }

  private void addRangeReads() {
    for (var set : List.of(RAW_LARGE_VALUES, RAW_LONG_KEYS, RAW_SMALL_PAIRS)) {
      tikv.read(
          "RawBatchGet",
          set.name(),
          () -> RawBatchGetRequest.newBuilder().addAllKeys(set.mostKeys()));
      tikv.read(
          "RawScan",
          set.name(),
          () -> RawScanRequest.newBuilder().setStartKey(set.start()).setLimit(NO_LIMIT));
      tikv.callOnly(
          "RawScan",
          set + " backwards",
          () ->
              RawScanRequest.newBuilder()
                  .setStartKey(set.end())
                  .setReverse(true)
                  .setLimit(NO_LIMIT));
      tikv.write(
          "RawBatchScan",
          set + " many times",
          () ->
              RawBatchScanRequest.newBuilder()
                  .addAllRanges(Collections.nCopies(1_000, range(set)))
                  .setEachLimit(NO_LIMIT));
      tikv.callOnly(
          "RawCoprocessor",
          "a scan of " + set,
          () ->
              function("scan", ScanArgument.newBuilder().setLimit(10_000).build())
                  .addRanges(range(set)));
    }
  }

  private void addLargeWrites() {
    tikv.write(
        "RawCoprocessor",
        "the largest append",
        () ->
            function("append", UpdateArgument.newBuilder().setOperand(LARGEST_VALUE).build())
                .addRanges(
                    KeyRange.newBuilder()
                        .setStartKey(LARGEST_KEY)
                        .setEndKey(LARGEST_KEY.concat(ONE_BYTE))));
    tikv.callOnly(
        "RawChecksum",
        RAW_LARGE_VALUES.name(),
        () -> RawChecksumRequest.newBuilder().addRanges(range(RAW_LARGE_VALUES)));
    for (int count : List.of(50_000, 500_000)) {
      tikv.write(
          "RawBatchPut", count + " pairs", () -> DataLoader.rawPut(tikv.newKeys(count), ONE_BYTE));
      tikv.write(
          "RawBatchDelete",
          count + " keys",
          () -> RawBatchDeleteRequest.newBuilder().addAllKeys(tikv.newKeys(count)));
    }
  }

  void addDeletions() {
    tikv.write(
        "RawDelete", "the largest value", () -> RawDeleteRequest.newBuilder().setKey(LARGEST_KEY));
    tikv.write(
        "RawDeleteRange",
        "everything",
        () ->
            RawDeleteRangeRequest.newBuilder()
                .setStartKey(ONE_BYTE)
                .setEndKey(ByteString.fromHex("ff")));
  }

  private static RawCoprocessorRequest.Builder function(String name, Message argument) {
    var call = FunctionCall.newBuilder().setArgument(argument.toByteString()).build();
    return RawCoprocessorRequest.newBuilder().setCoprName(name).setData(call.toByteString());
  }

  private static KeyRange range(DataSet set) {
    return KeyRange.newBuilder().setStartKey(set.start()).setEndKey(set.end()).build();
  }
}
