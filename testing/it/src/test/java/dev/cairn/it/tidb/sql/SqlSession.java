package dev.cairn.it.tidb.sql;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// A connection to a TiDB on loopback. Not thread-safe.
public final class SqlSession implements StatementRunner, AutoCloseable {
  private static final String OPTIONS =
      "&jdbcCompliantTruncation=false&tinyInt1isBit=false&socketTimeout=900000";

  static {
    // The driver would log every SQL error, and many are expected.
    System.setProperty("mariadb.logging.disable", "true");
  }

  private final Connection connection;

  /// Connects as root.
  public SqlSession(int port) {
    this(port, "root");
  }

  /// Connects, or throws [IllegalStateException].
  public SqlSession(int port, String user) {
    try {
      connection =
          DriverManager.getConnection(
              "jdbc:mariadb://127.0.0.1:" + port + "/?user=" + user + OPTIONS);
    } catch (SQLException e) {
      throw new IllegalStateException("cannot connect to TiDB on port " + port, e);
    }
  }

  /// Replaces the database with an empty one and selects it.
  public void recreate(String database) {
    run("DROP DATABASE IF EXISTS " + database);
    run("CREATE DATABASE " + database);
    run("USE " + database);
  }

  @Override
  public Outcome attempt(String sql) {
    try (var statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      if (!statement.execute(sql)) {
        return new Outcome(List.of(statement.getUpdateCount() + " changed"), 0, "");
      }
      try (var result = statement.getResultSet()) {
        return new Outcome(rows(result), 0, "");
      }
    } catch (SQLException e) {
      if (e.getErrorCode() <= 0) {
        throw new IllegalStateException("the connection failed in: " + sql, e);
      }
      return new Outcome(
          List.of(),
          e.getErrorCode(),
          String.valueOf(e.getMessage()).replaceFirst("^\\(conn=-?\\d+\\) ", ""));
    }
  }

  private static List<String> rows(ResultSet result) throws SQLException {
    var rows = new ArrayList<String>();
    var columns = result.getMetaData();
    while (result.next()) {
      var row = new StringJoiner("|");
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        row.add(
            switch (columns.getColumnType(i)) {
              case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB ->
                  quote(result.getBytes(i));
              default -> {
                var text = result.getString(i);
                yield text == null ? "NULL" : text;
              }
            });
      }
      rows.add(row.toString());
    }
    return rows;
  }

  private static String quote(byte[] bytes) {
    if (bytes == null) {
      return "NULL";
    }
    var text = new StringBuilder("'");
    for (byte b : bytes) {
      if (b >= ' ' && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x%02x".formatted(b));
      }
    }
    return text.append('\'').toString();
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close the connection", e);
    }
  }
}
