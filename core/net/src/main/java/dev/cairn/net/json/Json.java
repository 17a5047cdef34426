package dev.cairn.net.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;

/// The shared JSON mapper. Its first use loads Jackson, so keep that out of a store's start.
public final class Json {
  /// Has Jackson's default settings. Do not change them: stored formats depend on them.
  public static final ObjectMapper MAPPER = new ObjectMapper();

  /// Prepared here, because a first read would take a lock that parallel simulations share.
  public static final ObjectReader TREE_READER = MAPPER.readerFor(JsonNode.class);

  private Json() {}
}
