package dev.cairn.tools.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads one JSON array whose elements are like the lines of an export.
final class JsonArrayRecords implements ImportRecords.Format {
  private final RecordText text;
  private final JsonParser parser;

  /// Where the current element begins; 0 between elements.
  private long start;

  JsonArrayRecords(RecordText text) throws IOException {
    this.text = text;
    this.parser = ExportFormat.JSON.createParser(text);
    parser.nextToken();
  }

  @Override
  public @Nullable ExportLine next() throws IOException {
    start = 0;
    text.beginRecord();
    try {
      var token = parser.nextToken();
      if (token == JsonToken.END_ARRAY && parser.nextToken() == null) {
        return null;
      }
      if (token != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException(
            "expected one array of objects like " + ExportFormat.EXAMPLE);
      }
      start = text.line();
      return ExportFormat.parse(parser.<JsonNode>readValueAsTree());
    } catch (JsonProcessingException e) {
      throw ExportFormat.invalidJson(e);
    }
  }

  @Override
  public long line() {
    return start == 0 ? text.line() : start;
  }
}
