//! The model of the directory. Each change also writes the LDIF that makes it in the real one.

/// The identity of an entry: its position in the order of creation.
pub type Id = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Group,
    User,
    Unit,
}

/// How a server spells entries.
pub struct Schema {
    pub suffix: &'static str,
    pub group_class: &'static str,
    pub login_attribute: &'static str,
    /// The class and the password of a user, as lines of LDIF.
    pub user_lines: String,
}

#[derive(Clone)]
pub struct Place {
    pub name: String,
    pub parent: Option<Id>,
}

struct Entry {
    kind: Kind,
    place: Place,
    members: Vec<Id>,
    /// The last distinguished name of a deleted entry.
    deleted_as: Option<String>,
}

pub struct Tree {
    /// What has happened so far, for the report of a failure.
    pub steps: Vec<String>,
    /// A user whose entry was recreated, and who has not been linked to it yet.
    pub unlinked: Option<Id>,
    pub hides_group_ids: bool,
    schema: Schema,
    entries: Vec<Entry>,
    names_used: usize,
    ldif: String,
}

impl Place {
    fn new(name: &str, parent: Option<Id>) -> Self {
        let name = name.to_owned();
        Self { name, parent }
    }
}

impl Tree {
    pub const BASE: Id = 0;
    pub const GROUP_BASE: Id = 1;

    /// Two units whose groups have the same names, so that a swap of the units swaps distinguished names.
    pub fn new(schema: Schema) -> Self {
        let mut tree = Self {
            steps: Vec::new(),
            unlinked: None,
            hides_group_ids: false,
            schema,
            entries: Vec::new(),
            names_used: 0,
            ldif: String::new(),
        };
        tree.add(Kind::Unit, Place::new("company", None));
        tree.add(Kind::Unit, Place::new("teams", Some(Self::BASE)));
        for unit in ["east", "west"] {
            let unit = Some(tree.add(Kind::Unit, Place::new(unit, Some(Self::GROUP_BASE))));
            for group in ["red", "blue"] {
                let place = tree.unused_place(unit);
                let user = tree.add(Kind::User, place);
                tree.add_group(Place::new(group, unit), user);
            }
        }
        tree
    }

    pub fn next_id(&self) -> Id {
        self.entries.len()
    }

    pub fn exists(&self, id: Id) -> bool {
        self.entries[id].deleted_as.is_none()
    }

    pub fn all(&self, kind: Kind) -> Vec<Id> {
        Vec::from_iter((0..self.next_id()).filter(|id| self.exists(*id) && self.entries[*id].kind == kind))
    }

    pub fn place(&self, id: Id) -> Place {
        self.entries[id].place.clone()
    }

    pub fn dn(&self, id: Id) -> String {
        let last = self.entries[id].deleted_as.clone();
        last.unwrap_or_else(|| format!("{},{}", self.rdn(id), self.parent_dn(id)))
    }

    /// Whether an entry is this user, or has the user as a member at any depth.
    pub fn includes(&self, id: Id, user: Id) -> bool {
        self.exists(id) && (id == user || self.entries[id].members.iter().any(|it| self.includes(*it, user)))
    }

    /// No name is the start of another, so a pattern that ends in `*` matches only one.
    pub fn unused_place(&mut self, parent: Option<Id>) -> Place {
        self.names_used += 1;
        Place::new(&format!("n{:03}", self.names_used), parent)
    }

    pub fn add(&mut self, kind: Kind, place: Place) -> Id {
        self.insert(kind, place, Vec::new())
    }

    pub fn add_group(&mut self, place: Place, member: Id) {
        self.insert(Kind::Group, place, vec![member]);
    }

    pub fn add_member(&mut self, group: Id, member: Id) {
        self.steps
            .push(format!("  put {} into {}", self.dn(member), self.dn(group)));
        self.entries[group].members.push(member);
    }

    pub fn delete(&mut self, id: Id) {
        self.write_deletion(id);
        self.entries[id].deleted_as = Some(self.dn(id));
    }

    /// The model keeps the identity, because relinking continues the same user.
    pub fn recreate_user(&mut self, id: Id) {
        self.write_deletion(id);
        self.write_addition(id);
        self.unlinked = Some(id);
    }

    pub fn rename(&mut self, id: Id) {
        let place = self.unused_place(self.place(id).parent);
        self.put(id, place);
    }

    pub fn move_below(&mut self, id: Id, unit: Id) {
        self.put(id, Place::new(&self.place(id).name, Some(unit)));
    }

    pub fn put(&mut self, id: Id, place: Place) {
        let previous = self.dn(id);
        self.entries[id].place = place;
        let (rdn, parent, dn) = (self.rdn(id), self.parent_dn(id), self.dn(id));
        self.steps.push(format!("  rename {previous} to {dn}"));
        let lines = format!("newrdn: {rdn}\ndeleteoldrdn: 1\nnewsuperior: {parent}\n");
        self.write(&previous, "modrdn", &lines);
        if self.entries[id].kind == Kind::User {
            let lines = format!("replace: {}\n{}", self.schema.login_attribute, self.login_line(id));
            self.write(&dn, "modify", &lines);
        }
    }

    /// The changes since the last call. They end with all memberships, which OpenLDAP does not update after a rename.
    pub fn take_ldif(&mut self) -> String {
        for group in self.all(Kind::Group) {
            let (dn, members) = (self.dn(group), self.member_lines(group));
            self.write(&dn, "modify", &format!("replace: member\n{members}"));
        }
        std::mem::take(&mut self.ldif)
    }

    fn insert(&mut self, kind: Kind, place: Place, members: Vec<Id>) -> Id {
        let id = self.next_id();
        self.entries.push(Entry {
            kind,
            place,
            members,
            deleted_as: None,
        });
        self.write_addition(id);
        id
    }

    fn write_addition(&mut self, id: Id) {
        let (dn, members) = (self.dn(id), self.member_lines(id));
        let lines = match self.entries[id].kind {
            Kind::Group => format!("objectClass: {}\n{members}", self.schema.group_class),
            Kind::User => format!("{}{}", self.schema.user_lines, self.login_line(id)),
            Kind::Unit => "objectClass: organizationalUnit\n".to_owned(),
        };
        self.steps.push(format!("  add {dn} {}", members.trim_end()));
        self.write(&dn, "add", &lines);
    }

    fn write_deletion(&mut self, id: Id) {
        let dn = self.dn(id);
        self.steps.push(format!("  delete {dn}"));
        self.write(&dn, "delete", "");
    }

    fn write(&mut self, dn: &str, change: &str, lines: &str) {
        self.ldif += &format!("dn: {dn}\nchangetype: {change}\n{lines}\n");
    }

    fn login_line(&self, user: Id) -> String {
        format!("{}: {}\n", self.schema.login_attribute, self.place(user).name)
    }

    fn member_lines(&self, group: Id) -> String {
        let members = self.entries[group].members.iter().filter(|it| self.exists(**it));
        String::from_iter(members.map(|it| format!("member: {}\n", self.dn(*it))))
    }

    fn rdn(&self, id: Id) -> String {
        let Entry { kind, place, .. } = &self.entries[id];
        format!("{}={}", if *kind == Kind::Unit { "ou" } else { "cn" }, place.name)
    }

    fn parent_dn(&self, id: Id) -> String {
        let parent = self.place(id).parent;
        parent.map_or_else(|| self.schema.suffix.to_owned(), |it| self.dn(it))
    }
}
