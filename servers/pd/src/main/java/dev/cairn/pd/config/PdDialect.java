package dev.cairn.pd.config;

import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.KeyRule;
import java.util.Map;

/// How PD reads the keys of upstream PD's configuration file.
public final class PdDialect {
  /// For the file and the flags.
  public static final ConfigDialect<PdConfig> INSTANCE = create();

  private PdDialect() {}

  private static ConfigDialect<PdConfig> create() {
    var rules = PdKeyRules.all();
    rules.put("security.ca-path", KeyRule.renamedTo("security.cacert-path"));
    var defaults = PdConfig.defaults();
    // Upstream's template asks for the default with an empty string.
    Map.of(
            "name",
            defaults.name(),
            "data-dir",
            defaults.dataDir().toString(),
            "client-urls",
            defaults.clientUrls())
        .forEach((key, value) ->
            rules.put(key, new KeyRule.Applied(key, text -> text.isEmpty() ? value : text)));
    return new ConfigDialect<>(PdConfig.class, rules);
  }
}
