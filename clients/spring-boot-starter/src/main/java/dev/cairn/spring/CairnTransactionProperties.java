package dev.cairn.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties `spring.transaction.cairn.*`. An unknown one stops the start.
///
/// @param translateExceptions whether `@Transactional` and `@Repository` methods throw Spring's
///   exceptions instead of the client's
@ConfigurationProperties(prefix = CairnTransactionProperties.PREFIX, ignoreUnknownFields = false)
record CairnTransactionProperties(
    @DefaultValue("pessimistic") TransactionMode mode, boolean translateExceptions) {
  static final String PREFIX = "spring.transaction.cairn";
}
