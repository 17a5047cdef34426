package dev.cairn.pd;

import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.KeyRule;
import dev.cairn.pd.config.PdKeyRules;
import java.util.Map;

/// How PD reads the keys of upstream PD's configuration file.
public final class PdDialect {
  /// For the file and the flags.
  public static final ConfigDialect<PdSettings> INSTANCE = create();

  private PdDialect() {}

  private static ConfigDialect<PdSettings> create() {
    var rules = PdKeyRules.all();
    rules.put("security.ca-path", KeyRule.renamedTo("security.cacert-path"));
    var defaults = PdSettings.defaults();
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
    return new ConfigDialect<>(PdSettings.class, rules);
  }
}
