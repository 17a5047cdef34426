package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;

/// The columns of a row that are not in its key, encoded in the order of the record components.
sealed interface TpccRow {
  void write(RowOutput to);

  default ByteString bytes() {
    var output = new RowOutput();
    write(output);
    return output.done();
  }

  /// A name and an address, shared by several tables.
  record Contact(
      String name, String street1, String street2, String city, String state, String zip) {
    static Contact read(RowInput from) {
      return new Contact(
          from.text(), from.text(), from.text(), from.text(), from.text(), from.text());
    }

    void write(RowOutput to) {
      to.text(name).text(street1).text(street2).text(city).text(state).text(zip);
    }
  }

  /// @param received W_YTD
  record Warehouse(Contact contact, long tax, long received) implements TpccRow {
    static Warehouse read(RowInput from) {
      return new Warehouse(Contact.read(from), from.number(), from.number());
    }

    @Override
    public void write(RowOutput to) {
      contact.write(to);
      to.number(tax).number(received);
    }

    Warehouse receive(long amount) {
      return new Warehouse(contact, tax, received + amount);
    }
  }

  /// @param received D_YTD
  record District(Contact contact, long tax, long received, int nextOrder) implements TpccRow {
    static District read(RowInput from) {
      return new District(Contact.read(from), from.number(), from.number(), from.count());
    }

    @Override
    public void write(RowOutput to) {
      contact.write(to);
      to.number(tax).number(received).number(nextOrder);
    }

    District receive(long amount) {
      return new District(contact, tax, received + amount, nextOrder);
    }

    District takeOrder() {
      return new District(contact, tax, received, nextOrder + 1);
    }
  }

  /// @param contact its name is the last name
  record Person(Contact contact, String first, String middle, String phone, long since) {
    static Person read(RowInput from) {
      return new Person(Contact.read(from), from.text(), from.text(), from.text(), from.number());
    }

    void write(RowOutput to) {
      contact.write(to);
      to.text(first).text(middle).text(phone).number(since);
    }
  }

  /// A customer's credit and discount.
  record Terms(String credit, long creditLimit, long discount) {
    static Terms read(RowInput from) {
      return new Terms(from.text(), from.number(), from.number());
    }

    void write(RowOutput to) {
      to.text(credit).number(creditLimit).number(discount);
    }

    boolean isBadCredit() {
      return credit.equals("BC");
    }
  }

  /// @param paid C_YTD_PAYMENT
  record Account(long balance, long paid, int payments, int deliveries) {
    static Account read(RowInput from) {
      return new Account(from.number(), from.number(), from.count(), from.count());
    }

    void write(RowOutput to) {
      to.number(balance).number(paid).number(payments).number(deliveries);
    }
  }

  /// A customer.
  record Customer(Person person, Terms terms, Account account, String data) implements TpccRow {
    static Customer read(RowInput from) {
      return new Customer(Person.read(from), Terms.read(from), Account.read(from), from.text());
    }

    @Override
    public void write(RowOutput to) {
      person.write(to);
      terms.write(to);
      account.write(to);
      to.text(data);
    }

    String last() {
      return person.contact.name;
    }

    String first() {
      return person.first;
    }

    Customer pay(long amount, String newData) {
      var now =
          new Account(
              account.balance - amount,
              account.paid + amount,
              account.payments + 1,
              account.deliveries);
      return new Customer(person, terms, now, newData);
    }

    Customer receiveOrder(long amount) {
      var now =
          new Account(
              account.balance + amount, account.paid, account.payments, account.deliveries + 1);
      return new Customer(person, terms, now, data);
    }
  }

  /// A payment; where it was made is in its key.
  ///
  /// @param warehouse the customer's
  /// @param district the customer's
  record History(int warehouse, int district, int customer, long paidAt, long amount, String data)
      implements TpccRow {
    static History read(RowInput from) {
      return new History(
          from.count(), from.count(), from.count(), from.number(), from.number(), from.text());
    }

    @Override
    public void write(RowOutput to) {
      to.number(warehouse).number(district).number(customer);
      to.number(paidAt).number(amount).text(data);
    }
  }

  /// A row with all its data in its key. It has one dummy column because a value must not be empty.
  record Entry() implements TpccRow {
    static Entry read(RowInput from) {
      from.number();
      return new Entry();
    }

    @Override
    public void write(RowOutput to) {
      to.number(1);
    }
  }

  /// @param carrier 0 until it is delivered
  record Order(int customer, long enteredAt, int carrier, int lines, boolean allLocal)
      implements TpccRow {
    static Order read(RowInput from) {
      return new Order(from.count(), from.number(), from.count(), from.count(), from.number() == 1);
    }

    @Override
    public void write(RowOutput to) {
      to.number(customer).number(enteredAt).number(carrier).number(lines);
      to.number(allLocal ? 1 : 0);
    }

    Order deliver(int by) {
      return new Order(customer, enteredAt, by, lines, allLocal);
    }
  }

  /// @param supplier the warehouse that supplies it
  /// @param deliveredAt 0 until then
  record Line(int item, int supplier, long deliveredAt, int quantity, long amount, String info)
      implements TpccRow {
    static Line read(RowInput from) {
      return new Line(
          from.count(), from.count(), from.number(), from.count(), from.number(), from.text());
    }

    @Override
    public void write(RowOutput to) {
      to.number(item).number(supplier).number(deliveredAt);
      to.number(quantity).number(amount).text(info);
    }

    Line deliver(long at) {
      return new Line(item, supplier, at, quantity, amount, info);
    }
  }

  /// An item.
  record Item(int image, String name, long price, String data) implements TpccRow {
    static Item read(RowInput from) {
      return new Item(from.count(), from.text(), from.number(), from.text());
    }

    @Override
    public void write(RowOutput to) {
      to.number(image).text(name).number(price).text(data);
    }
  }

  /// @param infos S_DIST_01 to S_DIST_10, each of the same length, in one text
  /// @param sold S_YTD
  record Stock(int quantity, String infos, long sold, int orders, int remoteOrders, String data)
      implements TpccRow {
    private static final int STOCK_MIN = 10;
    private static final int REFILL = 91;

    static Stock read(RowInput from) {
      return new Stock(
          from.count(), from.text(), from.number(), from.count(), from.count(), from.text());
    }

    @Override
    public void write(RowOutput to) {
      to.number(quantity).text(infos).number(sold);
      to.number(orders).number(remoteOrders).text(data);
    }

    /// S_DIST_xx for this district.
    String info(int district) {
      int length = infos.length() / TpccLoader.DISTRICTS;
      return infos.substring((district - 1) * length, district * length);
    }

    Stock sell(int wanted, boolean isRemote) {
      int left = quantity >= wanted + STOCK_MIN ? quantity - wanted : quantity - wanted + REFILL;
      int remote = isRemote ? remoteOrders + 1 : remoteOrders;
      return new Stock(left, infos, sold + wanted, orders + 1, remote, data);
    }
  }
}
