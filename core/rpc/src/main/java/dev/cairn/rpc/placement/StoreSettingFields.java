package dev.cairn.rpc.placement;

/// Empty. The name stays because a release had it.
///
/// @deprecated use the fields `cairn_raw_format` and `cairn_message_limit`
@Deprecated
public final class StoreSettingFields {
  private StoreSettingFields() {}
}
