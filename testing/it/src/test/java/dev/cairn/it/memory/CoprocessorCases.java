package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import dev.cairn.coprocessor.Coprocessor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import kvproto.coprocessor.KeyRange;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.Op;
import kvproto.tipb.Aggregation;
import kvproto.tipb.AnalyzeColumnsReq;
import kvproto.tipb.AnalyzeReq;
import kvproto.tipb.AnalyzeType;
import kvproto.tipb.ByItem;
import kvproto.tipb.ChecksumRequest;
import kvproto.tipb.ColumnInfo;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.FieldType;
import kvproto.tipb.TableScan;
import kvproto.tipb.TopN;

/// SQL queries over a table whose one column has distinct values of 4 MiB.
record CoprocessorCases(Catalog catalog, TikvCases tikv, DataLoader loader) {
  private static final int ROWS = 24;
  private static final int VALUE_BYTES = 4 << 20;
  private static final int LONG_BLOB = 251;
  private static final int BINARY_COLLATION = 63;

  /// The prefix of the records of table 1.
  private static final ByteString RECORDS = ByteString.fromHex("7480000000000000015f72");

  private static final ColumnInfo COLUMN =
      ColumnInfo.newBuilder()
          .setColumnId(1)
          .setTp(LONG_BLOB)
          .setCollation(BINARY_COLLATION)
          .build();

  private static final Expr FIRST_COLUMN =
      Expr.newBuilder()
          .setTp(ExprType.ColumnRef)
          .setVal(number(0))
          .setFieldType(FieldType.newBuilder().setTp(LONG_BLOB).setCollate(BINARY_COLLATION))
          .build();

  void add() {
    catalog.prepare("write a table", this::writeTable);
    tikv.read("Coprocessor", "a table scan", () -> request(Coprocessor.DAG, plan().build()));
    var topN =
        TopN.newBuilder().addOrderBy(ByItem.newBuilder().setExpr(FIRST_COLUMN)).setLimit(ROWS);
    add(
        "the top rows",
        Coprocessor.DAG,
        plan().addExecutors(Executor.newBuilder().setTp(ExecType.TypeTopN).setTopN(topN)).build());
    var groups = Aggregation.newBuilder().addGroupBy(FIRST_COLUMN);
    add(
        "a group for each row",
        Coprocessor.DAG,
        plan()
            .addExecutors(
                Executor.newBuilder().setTp(ExecType.TypeAggregation).setAggregation(groups))
            .build());
    var sample =
        AnalyzeColumnsReq.newBuilder()
            .addColumnsInfo(COLUMN)
            .setBucketSize(256)
            .setSampleSize(ROWS)
            .setSketchSize(10_000);
    add(
        "a sample of all rows",
        Coprocessor.ANALYZE,
        AnalyzeReq.newBuilder().setTp(AnalyzeType.TypeFullSampling).setColReq(sample).build());
    add("a checksum", Coprocessor.CHECKSUM, ChecksumRequest.getDefaultInstance());
  }

  private void add(String label, long type, Message data) {
    tikv.callOnly("Coprocessor", label, () -> request(type, data));
  }

  private Request.Builder request(long type, Message data) {
    return Request.newBuilder()
        .setTp(type)
        .setData(data.toByteString())
        .setStartTs(loader.timestamp())
        .addRanges(
            KeyRange.newBuilder()
                .setStart(RECORDS.concat(number(0)))
                .setEnd(RECORDS.concat(number(ROWS))));
  }

  private static DAGRequest.Builder plan() {
    var scan = TableScan.newBuilder().setTableId(1).addColumns(COLUMN);
    return DAGRequest.newBuilder()
        .addExecutors(Executor.newBuilder().setTp(ExecType.TypeTableScan).setTblScan(scan))
        .addOutputOffsets(0);
  }

  private void writeTable() {
    for (int row = 0; row < ROWS; row++) {
      loader.commit(
          DataLoader.mutations(Op.Put, List.of(RECORDS.concat(number(row))), record(row)));
    }
  }

  /// A record of TiDB's first format: the column id and the value, each after its type flag.
  private static ByteString record(int row) {
    var bytes = ByteString.newOutput();
    var out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawBytes(ByteString.fromHex("080202"));
      out.writeSInt64NoTag(VALUE_BYTES);
      out.writeRawBytes(number(row));
      out.writeRawBytes(new byte[VALUE_BYTES - Long.BYTES]);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString();
  }

  private static ByteString number(long value) {
    return ByteString.fromHex("%016x".formatted(value ^ Long.MIN_VALUE));
  }
}
